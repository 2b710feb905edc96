package io.coordkit.testkit.saga;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.entry;

import io.coordkit.saga.Saga;
import io.coordkit.saga.SagaDetails;
import io.coordkit.saga.SagaRun;
import io.coordkit.saga.SagaSignal;
import io.coordkit.saga.SagaState;
import io.coordkit.saga.SagaStep;
import io.coordkit.saga.Sagas;
import io.coordkit.saga.SignalOutcome;
import io.coordkit.testkit.saga.ScriptedSteps.Kind;
import io.coordkit.testkit.sql.InSurroundings;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.SQLTransactionRollbackException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The rules of {@link SagaContract} that keep a signal from being lost when its saga aborts. */
abstract class SignalAbortRules extends SignalRules {
    private int lastVersion = 1;

    @Test
    final void G22_theTimeout_waitsForASendersTransaction() throws Exception {
        Sagas sagas = bystander();
        SagaRun committed = raceWithASender(sagas, "timeout", true);
        awaitEnd(committed, SagaState.COMPLETED);
        assertThat(effects(committed.id())).containsExactlyInAnyOrder("a", "b");
        assertTooLate(sagas, raceWithASender(sagas, "timeout", false), "timeout");
    }

    @Test
    final void G22_afterACancellation_compensationsWaitForASendersTransaction() throws Exception {
        assertCompensatedOrTooLate("cancelled");
    }

    @Test
    final void G22_afterTheDeadline_compensationsWaitForASendersTransaction() throws Exception {
        assertCompensatedOrTooLate("deadline");
    }

    private void assertCompensatedOrTooLate(String cause) throws Exception {
        Sagas sagas = bystander();
        SagaRun committed = raceWithASender(sagas, cause, true);
        assertThat(awaitEnd(committed, SagaState.COMPENSATED).abortCause()).isEqualTo(cause);
        assertThat(effects(committed.id())).containsExactlyInAnyOrder("a", "undo paid", "undo a");
        assertThat(sagas.signal(committed.id(), PAID, "5")).isEqualTo(SignalOutcome.REPEATED);
        assertTooLate(sagas, raceWithASender(sagas, cause, false), cause);
    }

    private void assertTooLate(Sagas sagas, SagaRun run, String cause) throws Exception {
        assertThat(awaitEnd(run, SagaState.COMPENSATED).abortCause()).isEqualTo(cause);
        assertThat(sagas.signal(run.id(), PAID, "5")).isEqualTo(SignalOutcome.TOO_LATE);
        assertThat(effects(run.id())).containsExactlyInAnyOrder("a", "undo a");
    }

    /**
     * Returns a saga that had this cause to abort while the transaction of an accepted signal was open. On a busy machine,
     * it takes several tries to send the signal in time.
     */
    private SagaRun raceWithASender(Sagas sagas, String cause, boolean commits) throws Exception {
        for (Duration limit = Duration.ofMillis(300); ; limit = limit.multipliedBy(2)) {
            Saga<String> saga = saga(++lastVersion)
                    .step(steps.local("a"))
                    .step(steps.waitFor("paid", cause.equals("timeout") ? limit : LONG))
                    .step(steps.local("b"))
                    .deadline(cause.equals("deadline") ? limit : LONG);
            SagaRun run = sagas.register(saga).start(saga, id + lastVersion, "");
            await("the wait or its end", () -> {
                SagaDetails seen = details(sagas, run.id());
                return seen.waitsFor().isPresent() || seen.state().isFinished();
            });
            try (Connection connection = transaction()) {
                if (sendInTime(sagas, connection, run)) {
                    // Another saga still aborts. It starts later, so its end shows that the first one was due.
                    SagaRun witness = sagas.start(saga, run.id() + "-witness", "");
                    if (cause.equals("cancelled")) {
                        assertThat(List.of(run, witness)).allMatch(each -> each.cancel("The customer has left"));
                    }
                    awaitEnd(witness, SagaState.COMPENSATED);
                    if (!cause.equals("timeout")) {
                        await("the abort", () -> !run.status().abortCause().isEmpty());
                    }
                    pauseAMoment();
                    assertThat(effects(run.id())).containsExactly("a");
                    assertThat(details(sagas, run.id()).attempts()).isZero();
                    end(connection, commits);
                    return run;
                }
                connection.rollback();
            }
            assertThat(limit).as("a limit that came before the signal").isLessThan(patience());
        }
    }

    private static boolean sendInTime(Sagas sagas, Connection transaction, SagaRun run) throws SQLException {
        try {
            return sagas.signal(transaction, run.id(), PAID, "5").equals(SignalOutcome.ACCEPTED);
        } catch (SQLTransactionRollbackException e) { // above READ COMMITTED, if the abort came at that moment
            return false;
        }
    }

    @Test
    final void G22_aSignalIsTooLate_onceItsSagaHasAbortedOrWasAbandoned() throws Exception {
        Saga<String> saga = saga(1).step(steps.of(Kind.REMOTE, "a"))
                .step(steps.waitFor("paid", LONG))
                .step(steps.waitFor("packed", LONG));
        ThreadGate inAction = hold("a");
        ThreadGate inCompensation = hold("undo a");
        Sagas sagas = process(saga);
        SagaRun run = sagas.start(saga, id, "");
        awaitArrival(inAction);
        assertThat(run.cancel("The call hangs")).isTrue();
        awaitArrival(inCompensation);
        assertThat(sagas.signal(id, PAID, "5")).isEqualTo(SignalOutcome.TOO_LATE);
        inCompensation.open();
        awaitEnd(run, SagaState.COMPENSATED);

        String other = sagas.start(saga, id + "-2", "").id();
        awaitWait(sagas, other, "paid");
        SagaSignal<String> packed = ScriptedSteps.signal("packed");
        String unsignalled = details(sagas, other).revision();
        assertThat(sagas.signal(other, packed, "box")).isEqualTo(SignalOutcome.ACCEPTED);
        assertThat(sagas.admin().abandon(other, unsignalled, "ada", "seen earlier"))
                .isFalse();
        assertThat(sagas.admin().abandon(other, details(sagas, other).revision(), "ada", "by hand"))
                .isTrue();
        assertThat(sagas.signal(other, PAID, "5")).isEqualTo(SignalOutcome.TOO_LATE);
        assertThat(sagas.signal(other, packed, "box")).isEqualTo(SignalOutcome.REPEATED);
        assertOnlyCalls("a", "undo a", "a");
    }

    @Test
    @InSurroundings
    final void G23_acceptedSignalsAreCompensatedOnce_inReverseOrder_alsoIfNeverReached() throws Exception {
        Saga<String> saga = saga(1).step(steps.waitFor("used", LONG))
                .step(steps.local("a"))
                .step(steps.local("b"))
                .step(steps.waitFor("early", LONG))
                .step(steps.waitFor("missing", LONG))
                .pivot(steps.local("never"))
                .then(steps.waitFor("last", LONG));
        steps.first("b", ScriptedSteps::refuse);
        steps.first("undo early", ScriptedSteps::fail);
        Sagas sagas = process(saga);
        SagaRun run = sagas.start(saga, id, "");
        for (String name : List.of("early", "last", "used")) {
            assertThat(sagas.signal(id, ScriptedSteps.signal(name), name + "!")).isEqualTo(SignalOutcome.ACCEPTED);
        }
        awaitEnd(run, SagaState.COMPENSATED);
        assertThat(steps.order()).containsExactly("a", "b", "undo last", "undo early", "undo a", "undo used");
        assertThat(effects(id)).containsExactlyInAnyOrder("a", "undo last", "undo early", "undo a", "undo used");
        assertThat(steps.undone)
                .containsOnly(
                        entry("used", "used!"), entry("a", "A"), entry("early", "early!"), entry("last", "last!"));
        assertThat(stepStates(sagas, id))
                .containsExactly(
                        "compensated", "compensated", "no effect", "compensated", "pending", "pending", "compensated");
        assertThat(sagas.signal(id, ScriptedSteps.signal("missing"), "")).isEqualTo(SignalOutcome.TOO_LATE);
    }

    @Test
    final void G23_anEarlySignal_isCompensatedAfterTheTimeoutOfAnother() throws Exception {
        Saga<String> saga = saga(1).step(steps.local("a"))
                .step(steps.waitFor("packed", Duration.ofMillis(1)))
                .step(steps.waitFor("paid", LONG));
        ThreadGate inStep = hold("a");
        Sagas sagas = process(saga);
        SagaRun run = sagas.start(saga, id, "");
        assertThat(sagas.signal(id, PAID, "5")).isEqualTo(SignalOutcome.ACCEPTED);
        inStep.open();
        assertThat(awaitEnd(run, SagaState.COMPENSATED).reason()).contains("packed");
        assertThat(steps.calls).containsExactly("a", "undo paid", "undo a");
    }

    @Test
    final void G23_anEarlySignal_isCompensatedAfterACallWithAnUnknownOutcome() throws Exception {
        Sagas sagas = bystander();
        for (Kind kind : List.of(Kind.REMOTE, Kind.REMEMBERS_CANCELS)) {
            assertThat(signalAndCancelDuringACall(sagas, kind, () -> {}))
                    .containsExactly("a", "b", "undo b", "undo packed", "undo paid", "undo a");
        }
        assertThat(signalAndCancelDuringACall(sagas, Kind.REPEATS_ANSWERS, () -> {}))
                .containsExactly("a", "b", "b", "undo packed", "undo paid", "undo b", "undo a");
        assertThat(steps.undone).contains(entry("b", "B"), entry("paid", "5"), entry("packed", "box"));
        assertThat(signalAndCancelDuringACall(sagas, Kind.REPEATS_ANSWERS, ScriptedSteps::refuse))
                .containsExactly("a", "b", "b", "undo packed", "undo paid", "undo a");
    }

    private List<String> signalAndCancelDuringACall(Sagas sagas, Kind kind, Runnable repeat) throws Exception {
        Saga<String> saga = saga(++lastVersion)
                .step(steps.local("a"))
                .step(steps.of(kind, "b"))
                .step(steps.waitFor("paid", LONG))
                .step(steps.waitFor("packed", LONG));
        ThreadGate inCall = gate();
        steps.calls.clear();
        steps.first("b", inCall::pass, repeat);
        SagaRun run = sagas.register(saga).start(saga, id + lastVersion, "");
        awaitArrival(inCall);
        assertThat(sagas.signal(run.id(), PAID, "5")).isEqualTo(SignalOutcome.ACCEPTED);
        assertThat(sagas.signal(run.id(), ScriptedSteps.signal("packed"), "box"))
                .isEqualTo(SignalOutcome.ACCEPTED);
        assertThat(run.cancel("The call hangs")).isTrue();
        awaitEnd(run, SagaState.COMPENSATED);
        return steps.calls;
    }

    @Test
    final void G24_aPivotWithoutACompensation_takesItsSignalOnlyOnceItHasBegun() throws Exception {
        SagaStep<String, String> paid = SagaStep.signal(PAID, LONG);
        Saga<String> saga = saga(1).step(steps.local("a")).pivot(paid);
        ThreadGate inStep = hold("a");
        Sagas sagas = process(saga);
        SagaRun run = sagas.start(saga, id, "");
        assertThat(sagas.signal(id, PAID, "early")).isEqualTo(SignalOutcome.TOO_EARLY);
        inStep.open();
        awaitWait(sagas, id, "paid");
        assertThat(run.cancel("too late")).isFalse();
        assertThat(sagas.signal(id, PAID, "5")).isEqualTo(SignalOutcome.ACCEPTED);
        awaitEnd(run, SagaState.COMPLETED);
        assertThat(run.result(paid)).hasValue("5");

        SagaRun unpaid = sagas.start(saga, id + "-2", "");
        unpaid.endWait("paid");
        assertTooLate(sagas, unpaid, "timeout");
    }

    @Test
    final void G24_aSignalWithoutACompensation_isTooEarlyWhileThePivotCanRefuse() throws Exception {
        Saga<String> saga =
                saga(1).pivot(steps.local("a")).then(steps.local("b")).then(SagaStep.signal(PAID, LONG));
        ThreadGate inPivot = gate();
        steps.first("a", inPivot::pass, ScriptedSteps::refuse);
        ThreadGate afterPivot = hold("b");
        Sagas sagas = process(saga);
        SagaRun run = sagas.start(saga, id, "");
        awaitArrival(inPivot);
        assertThat(sagas.signal(id, PAID, "early")).isEqualTo(SignalOutcome.TOO_EARLY);
        inPivot.open();
        awaitArrival(afterPivot);
        assertThat(sagas.signal(id, PAID, "5")).isEqualTo(SignalOutcome.ACCEPTED);
        afterPivot.open();
        awaitEnd(run, SagaState.COMPLETED);

        awaitEnd(sagas.start(saga, id + "-2", ""), SagaState.COMPENSATED);
        assertThat(sagas.signal(id + "-2", PAID, "5")).isEqualTo(SignalOutcome.TOO_LATE);
    }

    @Test
    final void G24_aTimeoutAfterThePivot_needsAttention_untilTheSignalOrARetryComes() throws Exception {
        Saga<String> saga = saga(1).pivot(steps.local("a"))
                .then(steps.waitFor("paid", Duration.ofMillis(1)))
                .then(steps.waitFor("packed", LONG));
        SagaRun run = process(saga).start(saga, id, "");
        Sagas other = bystander();
        awaitAttention(run, SagaState.RUNNING, "paid");
        assertThat(details(other, id).waitsFor()).isPresent();
        assertThat(other.signal(id, PAID, "5")).isEqualTo(SignalOutcome.ACCEPTED);

        awaitWait(other, id, "packed");
        run.endWait("packed");
        awaitAttention(run, SagaState.RUNNING, "packed");
        Instant beforeRetry = now(other, id);
        assertThat(retry(other)).isTrue();
        assertThat(awaitWait(other, id, "packed")).isAfterOrEqualTo(beforeRetry.plus(LONG));
        assertThat(run.status().needsAttention()).isFalse();
        assertThat(other.signal(id, ScriptedSteps.signal("packed"), "box")).isEqualTo(SignalOutcome.ACCEPTED);
        awaitEnd(run, SagaState.COMPLETED);
        assertThat(steps.calls).containsExactly("a");
    }
}
