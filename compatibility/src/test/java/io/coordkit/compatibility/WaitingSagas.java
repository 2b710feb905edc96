package io.coordkit.compatibility;

import static org.assertj.core.api.Assertions.assertThat;

import io.coordkit.saga.Saga;
import io.coordkit.saga.SagaDetails;
import io.coordkit.saga.SagaRun;
import io.coordkit.saga.SagaSignal;
import io.coordkit.saga.SagaState;
import io.coordkit.saga.SagaStep;
import io.coordkit.saga.Sagas;
import io.coordkit.saga.SignalOutcome;
import io.coordkit.testkit.Patiently;
import io.coordkit.txn.Codec;
import io.coordkit.txn.saga.SqlSagas;
import java.time.Duration;
import java.util.List;
import javax.sql.DataSource;

/**
 * Sagas that sleep, wait for a signal, or have got their signal early. Uses only the public API of release 5.
 * Stored data contains the names and texts, so do not change those.
 */
final class WaitingSagas {
    private static final SagaSignal<String> PAID = SagaSignal.named("paid", Codec.text());
    private static final String PAYMENT = "19 \u20ac";

    private final DataSource database;
    private final Effects effects;
    private final Saga<String> order = define("order", Backlog.MEMORY);

    /** Its wait for the payment ends while no process runs. */
    private final Saga<String> urgent = define("urgent", Duration.ofSeconds(30));

    WaitingSagas(DataSource database) {
        this.database = database;
        this.effects = new Effects(database);
    }

    private static Saga<String> define(String name, Duration timeout) {
        SagaStep<String, Void> reserve = SagaStep.local(
                "reserve",
                (step, input) -> Effects.add(step.connection(), step.sagaId(), "reserve"),
                (step, input) -> Effects.add(step.connection(), step.sagaId(), "release"));
        SagaStep<String, String> paid = SagaStep.signal(
                PAID,
                timeout,
                (step, input, payment) -> Effects.add(step.connection(), step.sagaId(), "refund " + payment));
        SagaStep<String, Void> ship = SagaStep.local(
                "ship", (step, input) -> Effects.add(step.connection(), step.sagaId(), "ship " + step.result(paid)));
        return Saga.named(name, 1, Codec.text())
                .step(reserve)
                .step(SagaStep.sleep("sleep", Backlog.MEMORY))
                .step(paid)
                .pivot(ship);
    }

    void leave() throws InterruptedException {
        try (Sagas sagas = open().register(order, urgent)) {
            for (String id : List.of("early", "early-cancelled")) {
                sagas.start(order, id, "");
                awaitWait(sagas, id, "sleep");
                assertThat(sagas.signal(id, PAID, PAYMENT)).isEqualTo(SignalOutcome.ACCEPTED);
            }
            for (String id : List.of("waiting", "signalled", "overdue")) {
                sagas.start(id.equals("overdue") ? urgent : order, id, "").endWait("sleep");
                awaitWait(sagas, id, "paid");
            }
        }
        try (Sagas withoutDefinitions = open()) {
            assertThat(withoutDefinitions.signal("signalled", PAID, PAYMENT)).isEqualTo(SignalOutcome.ACCEPTED);
        }
    }

    void finish() throws InterruptedException {
        for (String id : List.of("early", "early-cancelled", "waiting", "signalled", "overdue")) {
            assertThat(effects.of(id)).as(id).containsExactly("reserve");
        }
        try (Sagas sagas = open().register(order, urgent)) {
            assertShipped(sagas.find("signalled").orElseThrow());

            SagaRun overdue = sagas.find("overdue").orElseThrow();
            assertEnd(overdue, SagaState.COMPENSATED, "reserve", "release");
            assertThat(overdue.status().abortCause()).isEqualTo("timeout");

            awaitWait(sagas, "waiting", "paid");
            assertThat(sagas.signal("waiting", PAID, PAYMENT)).isEqualTo(SignalOutcome.ACCEPTED);
            assertShipped(sagas.find("waiting").orElseThrow());

            SagaRun early = sagas.find("early").orElseThrow();
            awaitWait(sagas, "early", "sleep");
            assertThat(sagas.signal("early", PAID, PAYMENT)).isEqualTo(SignalOutcome.REPEATED);
            assertThat(sagas.signal("early", PAID, "another payment")).isEqualTo(SignalOutcome.DIFFERENT);
            early.endWait("sleep");
            assertShipped(early);

            SagaRun cancelled = sagas.find("early-cancelled").orElseThrow();
            assertThat(cancelled.cancel("not wanted")).isTrue();
            assertEnd(cancelled, SagaState.COMPENSATED, "reserve", "refund " + PAYMENT, "release");
        }
    }

    private Sagas open() {
        return SqlSagas.builder(database)
                .pollInterval(Backlog.POLL)
                .retention(Backlog.MEMORY)
                .open();
    }

    private static void awaitWait(Sagas sagas, String id, String step) {
        Patiently.await(id + " waits at " + step, Backlog.MAX_WAIT, () -> {
            SagaDetails saga = sagas.admin().show(id).orElseThrow();
            return saga.waitsFor().isPresent() && saga.step().orElseThrow().equals(step);
        });
    }

    private void assertShipped(SagaRun run) throws InterruptedException {
        assertEnd(run, SagaState.COMPLETED, "reserve", "ship " + PAYMENT);
    }

    private void assertEnd(SagaRun run, SagaState state, String... expected) throws InterruptedException {
        assertThat(run.await(Backlog.MAX_WAIT).state()).as(run.id()).isEqualTo(state);
        assertThat(effects.of(run.id())).as(run.id()).containsExactly(expected);
    }
}
