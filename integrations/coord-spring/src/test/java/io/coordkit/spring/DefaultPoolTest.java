package io.coordkit.spring;

import static org.assertj.core.api.Assertions.assertThat;

import com.zaxxer.hikari.HikariDataSource;
import io.coordkit.Coordkit;
import io.coordkit.outbox.Destination;
import io.coordkit.outbox.Inbox;
import io.coordkit.outbox.Outbox;
import io.coordkit.saga.Saga;
import io.coordkit.saga.SagaStep;
import io.coordkit.saga.Sagas;
import io.coordkit.testkit.Crowd;
import io.coordkit.testkit.Patiently;
import io.coordkit.testkit.server.Servers;
import io.coordkit.txn.Codec;
import io.coordkit.txn.Tcc;
import java.sql.Connection;
import java.sql.DriverManager;
import java.time.Duration;
import java.util.Collections;
import java.util.UUID;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
import javax.sql.DataSource;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.postgresql.PGConnection;
import org.postgresql.PGNotification;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Import;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DelegatingDataSource;
import org.springframework.transaction.annotation.Propagation;
import org.springframework.transaction.annotation.Transactional;
import org.springframework.transaction.event.TransactionalEventListener;
import org.springframework.transaction.support.TransactionTemplate;

/** All components share a pool of 10, behind a wrapper such as that of a SQL logger. */
@Tag("extended")
class DefaultPoolTest {
    private static final Duration MAX_WAIT = Duration.ofSeconds(25);
    private static final HikariDataSource POOL = new HikariDataSource();
    private static final Saga<String> SHIP = Saga.named("ship", 1, Codec.text())
            .pivot(SagaStep.<String>local("pack", (step, id) -> {
                change(id);
                bean(Outbox.class).send("invoices", id, Codec.text(), id);
            }));

    private static ConfigurableApplicationContext application;

    record Changed(String id) {}

    @EnableAutoConfiguration
    @Import({Audit.class, Stock.class})
    static class Application {
        @Bean
        DataSource dataSource() {
            return new DelegatingDataSource(POOL);
        }

        @Bean
        Saga<String> ship() {
            return SHIP;
        }

        @Bean
        Destination invoices(Inbox inbox) {
            return message -> inbox.once(message.id(), connection -> change(message.id()));
        }
    }

    static class Audit {
        @TransactionalEventListener
        @Transactional(propagation = Propagation.REQUIRES_NEW)
        public void note(Changed event) {
            bean(JdbcTemplate.class).update("INSERT INTO audit VALUES (?)", event.id());
        }
    }

    @Participant(name = "stock")
    static class Stock {
        @OnTry
        void reserve(String sku) {}

        @OnConfirm
        void sell(String sku) {}

        @OnCancel
        void free(String sku) {}
    }

    @BeforeAll
    static void start() {
        POOL.setJdbcUrl(Servers.shared().postgreSql().createDatabase("default_pool"));
        application = new SpringApplicationBuilder(Application.class)
                .web(WebApplicationType.NONE)
                .properties(
                        Libraries.only(),
                        "coordkit.locks.uri=app:database",
                        "coordkit.ids.order.type=segment",
                        "coordkit.ids.order.store=app:database",
                        "coordkit.tcc.log=app:database",
                        "coordkit.sagas.database=app:database",
                        "coordkit.outbox.database=app:database")
                .run();
    }

    @AfterAll
    static void stop() {
        if (application != null) { // null if the server is missing
            application.close();
        }
        POOL.close();
    }

    private static <T> T bean(Class<T> type) {
        return application.getBean(type);
    }

    private static void change(String id) {
        bean(JdbcTemplate.class).execute("SELECT pg_sleep(0.05)");
        application.publishEvent(new Changed(id));
    }

    @Test
    void listenersAfterTheCommit_getASecondConnection() throws Exception {
        JdbcTemplate database = bean(JdbcTemplate.class);
        database.execute("CREATE TABLE audit (id text)");

        bean(TransactionTemplate.class).executeWithoutResult(status -> {
            for (int i = 0; i < 30; i++) {
                bean(Sagas.class).startInTransaction(SHIP, "order-" + i, "order-" + i);
            }
        });

        bean(Coordkit.class).awaitIdle(MAX_WAIT);
        Patiently.await(
                "an audit row for each step and each delivery",
                MAX_WAIT,
                () -> database.queryForList("SELECT id FROM audit").size() == 60);
    }

    @Test
    void messageForAnotherProcess_wakesIt() throws Exception {
        try (Connection listener = DriverManager.getConnection(POOL.getJdbcUrl())) {
            listener.createStatement().execute("LISTEN coordkit_hint");

            bean(TransactionTemplate.class)
                    .executeWithoutResult(status -> bean(Outbox.class).send("elsewhere", null, new byte[0]));

            PGConnection driver = listener.unwrap(PGConnection.class);
            PGNotification[] heard;
            do { // a listener's probe uses the same channel
                heard = driver.getNotifications(60_000);
                assertThat(heard).isNotEmpty();
            } while (Stream.of(heard).noneMatch(each -> each.getParameter().endsWith(" elsewhere")));
        } finally {
            bean(JdbcTemplate.class).update("DELETE FROM coordkit_outbox WHERE destination = 'elsewhere'");
        }
    }

    @Test
    void partsShareTheirSpareConnections_soRequestsMayHoldAllOthers() throws Exception {
        Patiently.await(
                "only three are kept, and one listens",
                MAX_WAIT,
                () -> POOL.getHikariPoolMXBean().getActiveConnections() == 4);
        var stock = bean(Participants.class).type("stock", String.class);
        Callable<String> request = () -> {
            try (Connection held = POOL.getConnection()) {
                held.createStatement().execute("SELECT pg_sleep(0.2)");
                return bean(Tcc.class)
                        .begin(UUID.randomUUID().toString())
                        .timeout(MAX_WAIT)
                        .run(tx -> tx.enlist(stock, "book"))
                        .orElseThrow();
            }
        };

        assertThat(Crowd.run(Collections.nCopies(12, request))).hasSize(12);
    }
}
