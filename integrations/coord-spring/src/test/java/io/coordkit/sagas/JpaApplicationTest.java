package io.coordkit.sagas;

import static org.assertj.core.api.Assertions.assertThat;
import static org.springframework.transaction.TransactionDefinition.PROPAGATION_REQUIRED;

import io.coordkit.outbox.Destination;
import io.coordkit.outbox.Inbox;
import io.coordkit.saga.Saga;
import io.coordkit.saga.SagaState;
import io.coordkit.saga.SagaStep;
import io.coordkit.spring.Libraries;
import io.coordkit.testkit.Patiently;
import io.coordkit.testkit.server.FreePort;
import io.coordkit.txn.Codec;
import io.coordkit.txn.ParticipantType;
import io.coordkit.txn.RefusedException;
import io.coordkit.txn.saga.GuardedSagaParticipant;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.observation.Observation;
import io.micrometer.observation.ObservationHandler;
import io.micrometer.observation.ObservationRegistry;
import io.micrometer.observation.transport.ReceiverContext;
import jakarta.persistence.EntityManager;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import javax.sql.DataSource;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.slf4j.MDC;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Import;

/** A web application with Hibernate, which calls its own participant and destination over HTTP. */
@Tag("extended")
class JpaApplicationTest extends TransactionsContract {
    private static final String SECRET = "the-secret-of-this-test";
    private static final String TRACE = "0af7651916cd43dd8448eb211c80319c";
    private static final ParticipantType<String, Void> BANK = ParticipantType.of("bank", Codec.text());
    private static final Saga<String> PAYMENT = Saga.named("payment", 1, Codec.text())
            .step(SagaStep.<String, String, Void>remote("charge", BANK, (step, input) -> input))
            .pivot(SagaStep.<String, String, Void>remote("ship", BANK, (step, input) -> "sold out"));

    @EnableAutoConfiguration
    @Import(Scripts.class)
    static class Application {
        @Bean
        Saga<String> payment() {
            return PAYMENT;
        }

        @Bean
        GuardedSagaParticipant anotherName(DataSource source, NoteRepository notes) {
            return GuardedSagaParticipant.on(
                            source,
                            BANK,
                            (step, request) -> {
                                notes.saveAndFlush(new Note(request));
                                if (request.equals("sold out")) {
                                    throw new RefusedException(request);
                                }
                                return null;
                            },
                            (step, request, none) -> notes.save(new Note("refund of " + request)))
                    .open();
        }

        @Bean
        Destination orders(Inbox inbox, NoteRepository notes) {
            return message -> inbox.once(message.id(), connection -> notes.save(new Note(message.id())));
        }

        @Bean
        Destination unlisted() {
            return message -> {};
        }

        /** Removes its IDs at the end of a span, as the tracer for OpenTelemetry does. */
        @Bean
        ObservationHandler<Observation.Context> tracer() {
            return new ObservationHandler<>() {
                @Override
                public void onStop(Observation.Context context) {
                    MDC.remove("traceId");
                }

                @Override
                public boolean supportsContext(Observation.Context context) {
                    return context instanceof ReceiverContext;
                }
            };
        }
    }

    List<String> databaseProperties() {
        return List.of("spring.datasource.url=" + h2Url());
    }

    @Override
    ConfigurableApplicationContext open() {
        int port = FreePort.find();
        String route = "http://127.0.0.1:" + port + "/coordkit";
        return new SpringApplicationBuilder(Application.class)
                .web(WebApplicationType.SERVLET)
                .properties(PROPERTIES)
                .properties(databaseProperties().toArray(String[]::new))
                .properties(
                        Libraries.only(Libraries.JPA),
                        "spring.jpa.hibernate.ddl-auto=none",
                        "server.address=127.0.0.1",
                        "server.port=" + port,
                        "coordkit.http.secret=" + SECRET,
                        "coordkit.http.destinations=orders",
                        "coordkit.outbox.destinations.orders=" + route,
                        "coordkit.outbox.destinations.unlisted=" + route,
                        "coordkit.outbox.endpoints.secret=" + SECRET,
                        "coordkit.sagas.participants.bank=" + route,
                        "coordkit.sagas.endpoints.secret=" + SECRET)
                .run();
    }

    /** Needs a transaction of JPA, and begins none. */
    @Override
    void save(String id) {
        bean(EntityManager.class).persist(new Note(id));
    }

    @Test
    void stepWhoseFlushFails_storesNoProgress() {
        in(PROPAGATION_REQUIRED, status -> insert("taken"));
        AtomicInteger attempts = new AtomicInteger();
        scripts().on("flush reserve", () -> save(attempts.incrementAndGet() == 1 ? "taken" : "free"));
        scripts().on("flush ship", () -> bean(NoteRepository.class).save(new Note("by repository")));

        start("flush");

        assertThat(await("flush").state()).isEqualTo(SagaState.COMPLETED);
        assertThat(List.of(isSaved("free"), isSaved("by repository"))).containsOnly(true);
    }

    @Test
    void route_servesTheGuardedParticipants() {
        sagas().start(PAYMENT, "payment", "paid");

        assertThat(await("payment").state()).isEqualTo(SagaState.COMPENSATED);
        assertThat(List.of(isSaved("paid"), isSaved("sold out"), isSaved("refund of paid")))
                .containsExactly(true, false, true);
    }

    @Test
    void route_servesOnlyTheListedDestinations() throws Exception {
        String listed = outbox().inTransaction(connection -> outbox().send("orders", null, new byte[0]));
        String unlisted = outbox().inTransaction(connection -> outbox().send("unlisted", null, new byte[0]));

        Patiently.await("the delivery", MAX_WAIT, () -> isSaved(listed));
        Patiently.await(
                "the refusal",
                MAX_WAIT,
                () -> outbox().admin().show(unlisted).orElseThrow().failures() > 0);
    }

    @Test
    void deliveryAndSteps_areObservedInTheTraceOfTheCaller_andCounted() {
        Map<String, String> traces = new ConcurrentHashMap<>();
        List<String> cues = List.of("traced", "traced reserve", "traced ship");
        cues.forEach(cue -> scripts().on(cue, () -> traces.put(cue, observedTrace())));
        MDC.put("traceId", TRACE);
        MDC.put("spanId", "b7ad6b7169203331");
        try {
            in(PROPAGATION_REQUIRED, status -> sendAndStart("traced"));
        } finally {
            MDC.clear();
        }

        Patiently.await("all calls", MAX_WAIT, () -> traces.size() == cues.size());
        assertThat(traces.values()).containsOnly("00-" + TRACE + "-b7ad6b7169203331-01");
        for (String timer : List.of("coordkit.outbox.deliver", "coordkit.saga.step", "coordkit.saga.finish")) {
            Patiently.await(
                    timer, MAX_WAIT, () -> bean(MeterRegistry.class).find(timer).timer() != null);
        }
    }

    private String observedTrace() {
        Observation current = bean(ObservationRegistry.class).getCurrentObservation();
        return current != null && current.getContext() instanceof ReceiverContext<?> context
                ? received(context)
                : "none";
    }

    private static <C> String received(ReceiverContext<C> context) {
        return String.valueOf(context.getGetter().get(Objects.requireNonNull(context.getCarrier()), "traceparent"));
    }
}
