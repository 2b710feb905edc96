package io.coordkit.servers;

import static org.assertj.core.api.Assertions.assertThat;

import com.zaxxer.hikari.HikariDataSource;
import io.coordkit.Coordkit;
import io.coordkit.outbox.Destination;
import io.coordkit.outbox.Message;
import io.coordkit.outbox.Outbox;
import io.coordkit.saga.KeyGuarantee;
import io.coordkit.saga.Saga;
import io.coordkit.saga.SagaStep;
import io.coordkit.saga.Sagas;
import io.coordkit.spring.Libraries;
import io.coordkit.spring.Participants;
import io.coordkit.testkit.server.Servers;
import io.coordkit.txn.Codec;
import io.coordkit.txn.ParticipantSteps;
import io.coordkit.txn.ParticipantType;
import io.coordkit.txn.Tcc;
import io.coordkit.txn.saga.GuardedSagaParticipant;
import io.coordkit.txn.tcc.TccSteps;
import io.micrometer.observation.Observation;
import io.micrometer.observation.ObservationHandler;
import io.micrometer.observation.ObservationRegistry;
import io.micrometer.observation.ObservationView;
import io.micrometer.observation.transport.ReceiverContext;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import javax.sql.DataSource;
import net.ttddyy.dsproxy.support.ProxyDataSourceBuilder;
import net.ttddyy.observation.tracing.DataSourceObservationListener;
import net.ttddyy.observation.tracing.QueryContext;
import org.assertj.core.api.SoftAssertions;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.slf4j.MDC;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Import;
import org.springframework.jdbc.core.JdbcTemplate;

/** An application whose pool is observed by datasource-micrometer. */
@Tag("platform")
@Tag("one-boot")
class ObservedPoolTest {
    private static final Duration MAX_WAIT = Duration.ofMinutes(1);
    private static final String TRACE = "a".repeat(32);
    private static final String SPAN = "b".repeat(16);
    private static final ParticipantType<String, Void> WALLET = ParticipantType.of("wallet", Codec.text());

    /** Notes the remote parent in whose trace each of the application's queries runs. */
    static class QueryParents implements ObservationHandler<QueryContext> {
        final Map<String, String> byQuery = new ConcurrentHashMap<>();

        @Override
        public boolean supportsContext(Observation.Context context) {
            return context instanceof QueryContext;
        }

        @Override
        public void onStart(QueryContext query) {
            Observation current = ObservationRegistry.create().getCurrentObservation(); // all registries share it
            if (current == null) {
                MDC.clear(); // as the bridge to OpenTelemetry does for a query that is a trace of its own
            }
            query.getQueries().stream()
                    .filter(sql -> sql.matches("SELECT '\\w+'"))
                    .forEach(sql -> byQuery.put(sql, parent(current)));
        }

        private static String parent(@Nullable ObservationView observation) {
            if (observation == null) {
                return "none";
            }
            return observation.getContextView() instanceof ReceiverContext<?> received
                    ? String.valueOf(received.getCarrier())
                    : parent(observation.getContextView().getParentObservation());
        }
    }

    @EnableAutoConfiguration
    @Import(QueryParents.class)
    static class Application {
        @Bean
        DataSource dataSource(ObjectProvider<ObservationRegistry> observations) {
            HikariDataSource pool = new HikariDataSource();
            pool.setJdbcUrl(Servers.shared().postgreSql().createDatabase("observed_pool"));
            var listener = new DataSourceObservationListener(observations::getObject);
            return ProxyDataSourceBuilder.create(pool)
                    .listener(listener)
                    .methodListener(listener)
                    .proxyResultSet()
                    .build();
        }

        @Bean
        ParticipantSteps<String, Void> rooms(JdbcTemplate jdbc) {
            return TccSteps.of(
                    (step, request) -> {
                        jdbc.execute("SELECT 'try'");
                        return null;
                    },
                    (step, request, none) -> jdbc.execute("SELECT 'confirm'"),
                    (step, request, none) -> {});
        }

        @Bean
        GuardedSagaParticipant wallet(DataSource source, JdbcTemplate jdbc) {
            return GuardedSagaParticipant.irreversible(source, WALLET, (step, request) -> {
                        jdbc.execute("SELECT 'pay'");
                        return null;
                    })
                    .open();
        }

        @Bean
        Saga<String> trip(JdbcTemplate jdbc, Outbox outbox) {
            return Saga.named("trip", 1, Codec.text())
                    .pivot(SagaStep.<String>outside(
                            "call",
                            KeyGuarantee.repeatsAnswers(MAX_WAIT),
                            (step, input) -> jdbc.execute("SELECT 'call'")))
                    .then(SagaStep.<String>local("pack", (step, input) -> {
                        jdbc.execute("SELECT 'pack'");
                        outbox.send("mail", null, new byte[Message.MAX_BYTES]); // it is read by a query of its own
                    }))
                    .then(SagaStep.<String, String, Void>remote("pay", WALLET, (step, input) -> input));
        }

        @Bean
        Destination mail(JdbcTemplate jdbc) {
            return message -> jdbc.execute("SELECT 'mail'");
        }
    }

    @Test
    @SuppressWarnings("unchecked")
    void steps_belongToTheCallersTrace_andTheCallerKeepsItsObservation() throws Exception {
        try (var application = new SpringApplicationBuilder(Application.class)
                .web(WebApplicationType.NONE)
                .properties(
                        Libraries.only(),
                        "coordkit.tcc.log=app:database",
                        "coordkit.outbox.database=app:database",
                        "coordkit.sagas.database=app:database",
                        "coordkit.sagas.participants.wallet=app:wallet")
                .run()) {
            var observations = application.getBean(ObservationRegistry.class);
            var rooms = application.getBean(Participants.class).type("rooms", String.class);
            SoftAssertions softly = new SoftAssertions();
            MDC.setContextMap(Map.of("traceId", TRACE, "spanId", SPAN));
            Observation request = Observation.createNotStarted("request", observations);
            request.observeChecked(() -> {
                application
                        .getBean(Tcc.class)
                        .begin("stay")
                        .timeout(MAX_WAIT)
                        .awaitPhase2(MAX_WAIT)
                        .run(tx -> tx.enlist(rooms, "one"), (connection, value) -> {})
                        .orElseThrow();
                softly.assertThat(observations.getCurrentObservation())
                        .as("after a transaction")
                        .isSameAs(request);
                Sagas sagas = application.getBean(Sagas.class);
                Saga<String> trip = application.getBean(Saga.class);
                application
                        .getBean(Outbox.class)
                        .inTransaction(connection -> sagas.startInTransaction(trip, "trip", "one"))
                        .await(MAX_WAIT);
                softly.assertThat(observations.getCurrentObservation())
                        .as("after a saga")
                        .isSameAs(request);
            });
            application.getBean(Coordkit.class).awaitIdle(MAX_WAIT);
            softly.assertThat(application.getBean(QueryParents.class).byQuery)
                    .hasSize(6)
                    .allSatisfy((query, parent) -> assertThat(parent).as(query).contains(TRACE));
            softly.assertAll();
        } finally {
            MDC.clear();
        }
    }
}
