package io.coordkit.testkit.saga;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import io.coordkit.saga.Saga;
import io.coordkit.saga.SagaRun;
import io.coordkit.saga.SagaState;
import io.coordkit.saga.SagaStep;
import io.coordkit.saga.Sagas;
import io.coordkit.saga.SignalOutcome;
import java.sql.Connection;
import org.junit.jupiter.api.Test;

/** The rule of {@link SagaContract} for a cancellation in the caller's transaction. */
abstract class JoinedCancelRules extends SleepRules {

    @Test
    final void G7_aTimerThatIsMovedInATransaction_firesOnce() throws Exception {
        Saga<String> saga =
                saga(1).step(steps.local("a")).step(SagaStep.sleep("day", LONG)).then(steps.local("fire"));
        Sagas sagas = process(saga);
        SagaRun old = sagas.start(saga, id, "");
        awaitWait(sagas, id, "day");
        assertThatIllegalStateException().isThrownBy(() -> old.cancelInTransaction("moved"));
        try (Connection connection = database().getConnection()) {
            assertThatIllegalStateException().isThrownBy(() -> old.cancel(connection, "moved"));
        }

        SagaRun moved;
        try (Connection transaction = transaction()) {
            sagas.start(transaction, saga, id + "-2", "");
            assertThat(old.cancel(transaction, "rolled back")).isTrue();
            assertOnlyCalls("a");
            transaction.rollback();
            assertAt(old.status(), SagaState.RUNNING, "day");

            moved = sagas.start(transaction, saga, id + "-2", "");
            assertThat(old.cancel(transaction, "moved")).isTrue();
            assertThat(old.cancel(transaction, "again")).isFalse();
            transaction.commit();
        }

        assertThat(awaitEnd(old, SagaState.COMPENSATED).reason()).isEqualTo("moved");
        try (Connection transaction = transaction()) {
            assertThat(old.cancel(transaction, "moved by a second request")).isFalse();
            transaction.rollback();
        }
        moved.endWait("day");
        awaitEnd(moved, SagaState.COMPLETED);
        assertThat(effects(id)).containsExactlyInAnyOrder("a", "undo a");
        assertThat(effects(id + "-2")).containsExactlyInAnyOrder("a", "fire");
    }

    @Test
    final void G7_aCancellationInATransaction_isTooLateOnceTheLastStepHasBegun() throws Exception {
        Saga<String> saga = saga(1).step(SagaStep.sleep("day", LONG)).then(steps.local("fire"));
        ThreadGate inStep = hold("fire");
        SagaRun run = process(saga).start(saga, id, "");
        run.endWait("day");
        awaitArrival(inStep);

        try (Connection transaction = transaction()) {
            assertThat(run.cancel(transaction, "moved")).isFalse();
            transaction.commit();
        }

        inStep.open();
        awaitEnd(run, SagaState.COMPLETED);
    }

    @Test
    final void G7_aStepAndASignalDuringAnOpenCancellation_areUndoneAfterItsCommit() throws Exception {
        Saga<String> saga = saga(1).step(steps.local("a")).step(steps.waitFor("paid", LONG));
        ThreadGate inStep = hold("a");
        SagaRun run = process(saga).start(saga, id, "");
        awaitArrival(inStep);
        Sagas other = bystander();

        try (Connection transaction = transaction()) {
            assertThat(find(other, id).cancel(transaction, "The customer has left"))
                    .isTrue();
            assertThat(other.signal(id, PAID, "5")).isEqualTo(SignalOutcome.ACCEPTED);
            inStep.open();
            pauseAMoment();
            transaction.commit();
        }

        awaitEnd(run, SagaState.COMPENSATED);
        assertThat(effects(id)).containsExactly("undo paid");
    }
}
