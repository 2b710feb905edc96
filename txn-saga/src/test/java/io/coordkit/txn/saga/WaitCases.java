package io.coordkit.txn.saga;

import static io.coordkit.txn.saga.SagaDatabase.record;
import static io.coordkit.txn.saga.SagaDatabase.step;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import io.coordkit.saga.Saga;
import io.coordkit.saga.SagaAdmin;
import io.coordkit.saga.SagaDetails;
import io.coordkit.saga.SagaRun;
import io.coordkit.saga.SagaSignal;
import io.coordkit.saga.SagaState;
import io.coordkit.saga.SagaStep;
import io.coordkit.saga.Sagas;
import io.coordkit.saga.SignalOutcome;
import io.coordkit.testkit.Patiently;
import io.coordkit.txn.Codec;
import java.sql.Connection;
import java.sql.SQLTimeoutException;
import java.time.Duration;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeoutException;
import org.junit.jupiter.api.Test;

/** What the engine must do for steps that wait, on each database, beyond the rules of the kit. */
abstract class WaitCases extends EngineCases {
    private static final SagaSignal<Integer> PAID = SagaSignal.named(
            "paid",
            Codec.of(
                    cents -> cents.toString().getBytes(UTF_8),
                    bytes -> Integer.valueOf(new String(bytes, UTF_8).strip())));
    private static final SagaStep<String, Integer> PAYMENT =
            SagaStep.signal(PAID, Duration.ofHours(1), (step, input, cents) -> record(step, "refund " + cents));
    static final Saga<String> CHECKOUT = Saga.named("checkout", 1, Codec.text())
            .step(step("a"))
            .step(PAYMENT)
            .pivot(SagaStep.local("ship", (step, input) -> record(step, "ship " + step.result(PAYMENT))));

    @Test
    void aSignal_wakesItsSagaWithoutAPoll() throws Exception {
        try (Sagas sagas = builder(database().pool())
                .pollInterval(Duration.ofHours(1))
                .open()
                .register(CHECKOUT)) {
            SagaRun alone = waiting(sagas, id);
            sagas.signal(id, PAID, 5);
            assertThat(alone.await(LONG).state()).isEqualTo(SagaState.COMPLETED);

            SagaRun joined = waiting(sagas, id + "-2");
            try (Connection connection = database().pool().getConnection()) {
                connection.setAutoCommit(false);
                sagas.signal(connection, id + "-2", PAID, 5);
                connection.commit();
            }
            assertThat(joined.await(LONG).state()).isEqualTo(SagaState.COMPLETED);
        }
    }

    @Test
    void earlySignals_leaveTheirQueue_andThePurgeDeletesTheSlots() throws Exception {
        Saga<String> saga = Saga.named("purged", 1, Codec.text())
                .step(SagaStep.sleep("nap", Duration.ofHours(1)))
                .step(PAYMENT);
        String slots = "SELECT COUNT(*) FROM coordkit_saga_wait WHERE saga_id = '" + id + "'";
        try (Sagas sagas = builder(database().pool())
                .retention(Duration.ofSeconds(1))
                .open()
                .register(saga)) {
            SagaRun run = waiting(sagas, saga, id);
            assertThat(sagas.signal(id, PAID, 5)).isEqualTo(SignalOutcome.ACCEPTED);
            Patiently.await("an empty queue", LONG, () -> database().number(slots + " AND queue IS NOT NULL") == 0);
            assertThat(database().number(slots)).isEqualTo(2);
            assertThat(show(sagas.admin()).steps())
                    .extracting(each -> each.kind() + " " + each.state())
                    .containsExactly("sleep waiting", "signal signalled");

            run.endWait("nap");
            Patiently.await("the purge", LONG, () -> sagas.find(id).isEmpty());
            assertThat(database().number(slots)).isZero();
            assertThat(sagas.signal(id, PAID, 5)).isEqualTo(SignalOutcome.NO_SUCH_SAGA);
        }
    }

    @Test
    void anOperatorsSignal_isCheckedAndAudited_andTheWebhookRepeatsIt() throws Exception {
        try (Sagas sagas = open(CHECKOUT)) {
            SagaRun run = waiting(sagas, id);
            SagaAdmin admin = sagas.admin();
            String revision = show(admin).revision();
            assertThatIllegalArgumentException()
                    .isThrownBy(() -> send(admin, "five"))
                    .withMessageStartingWith("The signal's value is refused");
            assertThatIllegalStateException()
                    .isThrownBy(() -> admin.stop(id, revision, "ann", "to look"))
                    .withMessageContaining("only waits");

            assertThat(send(admin, " 5 ")).isTrue();
            assertThat(admin.cancel(id, revision, "bob", "has seen no payment")).isFalse();
            assertThat(run.await(LONG).state()).isEqualTo(SagaState.COMPLETED);
            assertThat(sagas.signal(id, PAID, 5)).isEqualTo(SignalOutcome.REPEATED);
            assertThatIllegalStateException()
                    .as("the operator may have mistyped this very payment")
                    .isThrownBy(() -> sagas.signal(id, PAID, 6))
                    .withMessageContaining("an operator has typed");
            assertThat(show(admin).changes())
                    .extracting(change -> change.action() + " " + change.why())
                    .containsExactly("signal the webhook was lost");
        }
        assertThat(database().effects(id)).containsExactly("a", "ship 5");
    }

    @Test
    void aMistypedSignalOfATool_hasNoEffect_untilItIsCorrected() throws Exception {
        try (Sagas sagas = open(CHECKOUT);
                SagaAdmin tool = builder(database().pool()).openAdmin()) {
            SagaRun run = mistyped(sagas, tool);
            assertThatIllegalStateException()
                    .as("the webhook must not refund what the operator is about to correct")
                    .isThrownBy(() -> sagas.signal(id, PAID, 5))
                    .withMessageContaining("cannot be compared");

            assertThat(run.cancel("too slow")).isTrue();
            assertThat(run.await(LONG).needsAttention()).isTrue();
            assertThat(send(tool, "5")).isTrue();
            assertThat(run.await(LONG).state()).isEqualTo(SagaState.COMPENSATED);
            assertThatIllegalStateException()
                    .as("a typed value can be wrong, although the codec would write it in the same way")
                    .isThrownBy(() -> sagas.signal(id, PAID, 6))
                    .withMessageContaining("an operator has typed");
        }
        assertThat(database().effects(id)).containsExactly("a", "refund 5", "undo a");
    }

    @Test
    void aMistypedSignalThatIsDiscarded_leavesTheSlotToTheWebhook() throws Exception {
        try (Sagas sagas = open(CHECKOUT);
                SagaAdmin tool = builder(database().pool()).openAdmin()) {
            SagaRun run = mistyped(sagas, tool);
            assertThatIllegalStateException()
                    .isThrownBy(() -> tool.settle(id, show(tool).revision(), true, "ann", "paid"))
                    .withMessageContaining("Send the signal again");

            assertThat(tool.settle(id, show(tool).revision(), false, "ann", "the wrong saga"))
                    .isTrue();
            assertThat(sagas.signal(id, PAID, 7)).isEqualTo(SignalOutcome.ACCEPTED);
            assertThat(run.await(LONG).state()).isEqualTo(SagaState.COMPLETED);
        }
        assertThat(database().effects(id)).containsExactly("a", "ship 7");
    }

    @Test
    void anAbandonedSaga_stillShowsItsAcceptedSignal() throws Exception {
        try (Sagas sagas = open(CHECKOUT);
                SagaAdmin tool = builder(database().pool()).openAdmin()) {
            mistyped(sagas, tool);
            assertThat(tool.abandon(id, show(tool).revision(), "ann", "hopeless"))
                    .isTrue();
            assertThat(show(tool).steps())
                    .extracting(SagaDetails.Step::state)
                    .containsExactly("done", "signalled", "pending");
        }
    }

    @Test
    void abandoning_waitsForASignalOnItsWay_andIsThenRefused() throws Exception {
        try (Sagas sagas = open(CHECKOUT);
                Connection sender = database().pool().getConnection()) {
            SagaRun run = waiting(sagas, id);
            String revision = show(sagas.admin()).revision();
            sender.setAutoCommit(false);
            assertThat(sagas.signal(sender, id, PAID, 5)).isEqualTo(SignalOutcome.ACCEPTED);
            FutureTask<Boolean> abandon = new FutureTask<>(() -> sagas.admin().abandon(id, revision, "ann", "unpaid"));
            new Thread(abandon).start();
            assertThat(abandon).failsWithin(Duration.ofMillis(300)).withThrowableOfType(TimeoutException.class);

            sender.commit();

            assertThat(abandon).succeedsWithin(LONG).isEqualTo(false);
            assertThat(run.await(LONG).state()).isEqualTo(SagaState.COMPLETED);
        }
    }

    @Test
    void aSecondCancellationInATransaction_waitsForTheFirst_butNotForEver() throws Exception {
        try (Sagas sagas = open(CHECKOUT);
                Connection first = database().pool().getConnection();
                Connection second = database().pool().getConnection()) {
            SagaRun run = waiting(sagas, id);
            first.setAutoCommit(false);
            second.setAutoCommit(false);
            assertThat(run.cancel(first, "first")).isTrue();
            FutureTask<Boolean> refused = new FutureTask<>(() -> run.cancel(second, "second"));
            new Thread(refused).start();
            assertThat(refused)
                    .failsWithin(Duration.ofSeconds(25))
                    .withThrowableOfType(ExecutionException.class)
                    .withCauseInstanceOf(SQLTimeoutException.class);
            second.rollback();

            FutureTask<Boolean> granted = new FutureTask<>(() -> run.cancel(second, "second"));
            new Thread(granted).start();
            first.rollback();
            assertThat(granted).succeedsWithin(LONG).isEqualTo(true);
            second.commit();

            assertThat(run.await(LONG).reason()).isEqualTo("second");
        }
        assertThat(database().effects(id)).containsExactly("a", "undo a");
    }

    @Test
    void aStepThatCancelsItsOwnSaga_needsAttention() throws Exception {
        try (Sagas sagas = open()) {
            Saga<String> saga = Saga.named("selfish", 1, Codec.text())
                    .step(SagaStep.local(
                            "quit",
                            (step, input) -> {
                                record(step, "quit");
                                sagas.find(id).orElseThrow().cancel(step.connection(), "enough");
                            },
                            (step, input) -> {}));

            assertThat(sagas.register(saga).start(saga, id, "").await(LONG).needsAttention())
                    .isTrue();
            assertThat(show(sagas.admin()).lastError()).contains("RefusedException");
        }
        assertThat(database().effects(id)).isEmpty();
    }

    private SagaRun mistyped(Sagas sagas, SagaAdmin tool) throws InterruptedException {
        SagaRun run = waiting(sagas, id);
        assertThat(send(tool, "five")).isTrue();
        assertThat(run.await(LONG).needsAttention()).isTrue();
        assertThat(show(tool).lastError()).contains("is refused").doesNotContain("five");
        assertThat(show(tool).waitsFor().orElseThrow().until()).isEmpty();
        return run;
    }

    private static SagaRun waiting(Sagas sagas, String saga) {
        return waiting(sagas, CHECKOUT, saga);
    }

    private static SagaRun waiting(Sagas sagas, Saga<String> definition, String saga) {
        SagaRun run = sagas.start(definition, saga, "");
        Patiently.await(
                "the wait",
                LONG,
                () -> sagas.admin().show(saga).orElseThrow().waitsFor().isPresent());
        return run;
    }

    private SagaDetails show(SagaAdmin admin) {
        return admin.show(id).orElseThrow();
    }

    private boolean send(SagaAdmin admin, String value) {
        return admin.signal(id, show(admin).revision(), value.getBytes(UTF_8), "ann", "the webhook was lost");
    }
}
