package io.coordkit.compatibility;

import static org.assertj.core.api.Assertions.assertThat;

import io.coordkit.saga.KeyGuarantee;
import io.coordkit.saga.Saga;
import io.coordkit.saga.SagaAdmin;
import io.coordkit.saga.SagaDetails;
import io.coordkit.saga.SagaState;
import io.coordkit.saga.SagaStatus;
import io.coordkit.saga.SagaStep;
import io.coordkit.saga.Sagas;
import io.coordkit.txn.Codec;
import io.coordkit.txn.ParticipantType;
import io.coordkit.txn.saga.GuardedSagaParticipant;
import io.coordkit.txn.saga.SqlSagas;
import java.time.Duration;
import java.util.List;
import javax.sql.DataSource;

/** Sagas on which an operator has acted, and sagas that have died together with their participant. */
final class SagaIncidents extends Incidents {
    private static final ParticipantType<String, String> PRINTER =
            ParticipantType.of("printer", Codec.text(), Codec.text());

    /** Its compensation fails. In the other orders, the action fails. */
    private static final String REFUND = "refund-undone";

    private final DataSource database;
    private final GuardedSagaParticipant printer;
    private final Sagas sagas;
    private final Saga<String> order;
    private final Saga<String> print = Saga.named("print", 1, Codec.text())
            .step(SagaStep.remote("print", PRINTER, (step, input) -> input))
            .deadline(Backlog.MEMORY);

    SagaIncidents(DataSource database, Stalls stalls) {
        super(database, stalls);
        this.database = database;
        this.printer = GuardedSagaParticipant.on(
                        database,
                        PRINTER,
                        (step, input) -> {
                            hangIfDeadly(step.sagaId());
                            Effects.add(step.connection(), step.sagaId(), "print");
                            return "page";
                        },
                        (step, input, page) -> Effects.add(step.connection(), step.sagaId(), "shred"))
                .open();
        this.sagas = builder().open();
        this.order = defineOrder();
    }

    private SqlSagas.Builder builder() {
        return SqlSagas.builder(database)
                .participant("printer", printer)
                .lease(stalls == Stalls.ON ? Duration.ofSeconds(4) : Backlog.LEASE)
                .pollInterval(Backlog.POLL)
                .retention(Backlog.MEMORY);
    }

    /** A call fails after it has taken effect. So each of its keys is an effect. */
    private Saga<String> defineOrder() {
        SagaStep<String, String> charge = SagaStep.outside(
                "charge",
                KeyGuarantee.repeatsAnswers(Backlog.MEMORY),
                Codec.text(),
                (step, input) -> {
                    effects.addOnce(step.key(), step.sagaId(), "charge");
                    stalls.failIf(!step.sagaId().equals(REFUND));
                    return "receipt";
                },
                (step, input, receipt) -> {
                    effects.addOnce(step.key(), step.sagaId(), "refund");
                    stalls.failIf(true);
                });
        SagaStep<String, Void> ship = SagaStep.local("ship", (step, input) -> {
            stalls.refuseIf(true);
            Effects.add(step.connection(), step.sagaId(), "ship " + step.result(charge));
        });
        return Saga.named("order", 1, Codec.text()).step(charge).pivot(ship).deadline(Backlog.MEMORY);
    }

    @Override
    void beginDeadlyCall(String id, int attempt) {
        sagas.register(print).start(print, id, "");
    }

    @Override
    void leave() throws InterruptedException {
        SagaAdmin admin = sagas.admin();
        try (Sagas failing =
                builder().lease(Backlog.LEASE).maxAttempts(1).open().register(order)) {
            for (String id : List.of("stopped", "undone", "reported", "second-key", REFUND)) {
                failing.start(order, id, "");
                assertThat(end(id).needsAttention()).isTrue();
                assertThat(admin.stop(id, show(id).revision(), "ann", "to check"))
                        .isTrue();
            }
            settleAsUndone("second-key");
            assertThat(end("second-key").needsAttention()).isTrue();
            effects.await("second-key", 2);
        }
        settleAsUndone("undone");
        settleAsUndone(REFUND);
        byte[] receipt = Codec.text().write("by hand");
        assertThat(admin.settle("reported", show("reported").revision(), receipt, "ann", "charged"))
                .isTrue();
        assertThat(DEADLY).map(id -> show(id).needsAttention()).containsExactly(true, false);
    }

    private void settleAsUndone(String id) {
        assertThat(sagas.admin().settle(id, show(id).revision(), false, "ann", "undone"))
                .isTrue();
    }

    @Override
    void finish() throws InterruptedException {
        sagas.register(order, print);
        assertEnd("undone", SagaState.COMPLETED, "charge", "charge", "ship receipt");
        assertEnd("reported", SagaState.COMPLETED, "charge", "ship by hand");
        assertEnd(REFUND, SagaState.COMPENSATED, "charge", "refund", "refund");
        assertThat(show("undone").changes())
                .extracting(change -> change.action() + ": " + change.why())
                .containsExactly("stop: to check", "no-effect: undone");

        retry("stopped");
        assertEnd("stopped", SagaState.COMPLETED, "charge", "ship receipt");
        retry("second-key");
        assertEnd("second-key", SagaState.COMPLETED, "charge", "charge", "ship receipt");
        for (String id : DEADLY) {
            end(id);
            assertThat(show(id).lastError()).contains("5 processes");
            retry(id);
            assertEnd(id, SagaState.COMPLETED, "print");
        }
    }

    private void retry(String id) {
        assertThat(show(id).needsAttention()).as(id).isTrue();
        assertThat(sagas.admin().retry(id, show(id).revision(), "ann", "repaired"))
                .isTrue();
    }

    private void assertEnd(String id, SagaState state, String... expected) throws InterruptedException {
        assertThat(end(id).state()).as("%s: %s", id, show(id).lastError()).isEqualTo(state);
        assertThat(effects.of(id)).as(id).containsExactly(expected);
    }

    private SagaStatus end(String id) throws InterruptedException {
        return sagas.find(id).orElseThrow().await(Backlog.MAX_WAIT);
    }

    private SagaDetails show(String id) {
        return sagas.admin().show(id).orElseThrow();
    }

    @Override
    public void close() {
        sagas.close();
        printer.close();
    }
}
