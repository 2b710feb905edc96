package io.coordkit.testkit.saga;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.entry;

import io.coordkit.saga.Saga;
import io.coordkit.saga.SagaDetails;
import io.coordkit.saga.SagaRun;
import io.coordkit.saga.SagaState;
import io.coordkit.saga.SagaStatus;
import io.coordkit.saga.SagaStep;
import io.coordkit.saga.Sagas;
import io.coordkit.saga.spi.SagaCall;
import io.coordkit.testkit.saga.ScriptedSteps.Kind;
import io.coordkit.testkit.sql.InSurroundings;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The rules of {@link SagaContract} that say when a saga aborts, and what it compensates. */
abstract class AbortRules extends ProcessRules {
    private int lastVersion = 1;

    @Test
    @InSurroundings
    final void G6_aRefusalIsStored_andTheStepsAreCompensatedInReverseOrder() throws Exception {
        SagaStep<String, String> a = steps.local("a");
        Saga<String> saga = saga(1).step(a)
                .step(steps.of(Kind.REMOTE, "b"))
                .step(steps.of(Kind.REPEATS_ANSWERS, "c"))
                .step(steps.of(Kind.REMOTE, "d"))
                .step(steps.local("never"));
        steps.first("d", ScriptedSteps::refuse);
        ThreadGate inCompensation = hold("undo c");
        steps.first("undo b", ScriptedSteps::fail);
        steps.first("undo a", ScriptedSteps::refuse);
        SagaRun run = process(saga).start(saga, id, "");
        awaitArrival(inCompensation);
        SagaStatus stored = find(bystander(), id).status();
        assertAt(stored, SagaState.COMPENSATING, "c");
        assertThat(List.of(stored.abortCause(), stored.businessCode(), stored.reason()))
                .containsExactly("refused", "sold-out", "Nothing is left");
        pauseAMoment();
        assertThat(steps.order()).containsExactly("a", "b", "c", "d", "undo c");

        inCompensation.open();
        assertThat(awaitEnd(run, SagaState.COMPENSATED).businessCode()).isEqualTo("sold-out");
        assertThat(steps.order()).containsExactly("a", "b", "c", "d", "undo c", "undo b", "undo a");
        assertThat(steps.calls)
                .filteredOn(call -> !List.of("a", "undo a").contains(call))
                .containsExactly("b", "c", "d", "undo c", "undo b", "undo b");
        assertThat(effects(id)).containsExactlyInAnyOrder("a", "undo a");
        assertThat(steps.undone).containsOnly(entry("a", "A"), entry("c", "C"));
        assertThat(run.result(a)).hasValue("A");
    }

    @Test
    final void G7_anyProcessCanCancel_andARunningLocalStepIsRolledBack() throws Exception {
        Saga<String> saga = saga(1).step(steps.local("a")).step(steps.local("b"));
        ThreadGate inStep = hold("b");
        Sagas owner = process(saga);
        SagaRun run = owner.start(saga, id, "");
        awaitArrival(inStep);
        SagaRun elsewhere = find(bystander(), id);
        assertThat(elsewhere.cancel("The customer has left")).isTrue();
        inStep.open();
        SagaStatus end = awaitEnd(run, SagaState.COMPENSATED);
        assertThat(List.of(end.abortCause(), end.reason())).containsExactly("cancelled", "The customer has left");
        assertThat(elsewhere.cancel("again")).isTrue();

        SagaRun completed = owner.start(saga, id + "-2", "");
        awaitEnd(completed, SagaState.COMPLETED);
        assertThat(completed.cancel("too late")).isFalse();
        owner.close();
        assertThat(effects(id)).containsExactlyInAnyOrder("a", "undo a");
        assertThat(effects(id + "-2")).containsExactlyInAnyOrder("a", "b");
    }

    @Test
    final void G8_aCallThatMayHaveTakenEffect_isCompensated() throws Exception {
        Sagas sagas = bystander();
        assertThat(cancelDuringACall(sagas, Kind.REMOTE, () -> {})).containsExactly("a", "b", "undo b", "undo a");
        assertThat(cancelDuringACall(sagas, Kind.REMEMBERS_CANCELS, () -> {}))
                .containsExactly("a", "b", "undo b", "undo a");
        assertThat(steps.undone).containsEntry("b", "null");
        assertThat(cancelDuringACall(sagas, Kind.REPEATS_ANSWERS, () -> {}))
                .containsExactly("a", "b", "b", "undo b", "undo a");
        assertThat(steps.undone).containsEntry("b", "B");
        assertThat(cancelDuringACall(sagas, Kind.REPEATS_ANSWERS, ScriptedSteps::refuse))
                .containsExactly("a", "b", "b", "undo a");
    }

    /** Returns the calls of a saga that is cancelled while the first call of its second step gets no answer. */
    private List<String> cancelDuringACall(Sagas sagas, Kind kind, Runnable repeat) throws InterruptedException {
        Saga<String> saga = saga(++lastVersion).step(steps.local("a")).step(steps.of(kind, "b"));
        ThreadGate inCall = gate();
        steps.calls.clear();
        steps.first("b", inCall::pass, repeat);
        SagaRun run = sagas.register(saga).start(saga, id + lastVersion, "");
        awaitArrival(inCall);
        assertThat(run.cancel("The call hangs")).isTrue();
        awaitEnd(run, SagaState.COMPENSATED);
        return steps.calls;
    }

    @Test
    final void G9_theDeadlineAborts_alsoWhileTheSagaWaitsForARepeat() throws Exception {
        Saga<String> longDeadline = saga(1).step(steps.local("slow")).deadline(Duration.ofDays(1));
        steps.on("slow", attempt -> ScriptedSteps.fail());
        steps.on("b", attempt -> ScriptedSteps.fail());
        Sagas sagas = process(longDeadline, "retry-first", "PT1H", "retry-max", "PT1H");
        SagaRun waiting = sagas.start(longDeadline, id, "");
        SagaRun run = startWithADeadline(sagas, steps.local("b"), false);
        assertThat(awaitEnd(run, SagaState.COMPENSATED).abortCause()).isEqualTo("deadline");
        assertThat(effects(run.id())).containsExactlyInAnyOrder("a", "undo a");
        assertAt(waiting.status(), SagaState.RUNNING, "slow");
    }

    @Test
    final void G9_theDeadlineAborts_alsoASagaThatNeedsAttention() throws Exception {
        steps.on("b", attempt -> ScriptedSteps.fail());
        Sagas sagas = process(saga(1).step(steps.local("unused")), "max-attempts", "1");
        SagaRun run = startWithADeadline(sagas, steps.local("b"), false);
        await("the end of the saga", () -> run.status().state().isFinished());
        assertThat(awaitEnd(run, SagaState.COMPENSATED).abortCause()).isEqualTo("deadline");
    }

    /** Returns a saga that has called its second step before its deadline. On a busy machine, that takes several tries. */
    private SagaRun startWithADeadline(Sagas sagas, SagaStep<String, String> second, boolean isPivot) {
        for (Duration limit = Duration.ofMillis(300); ; limit = limit.multipliedBy(2)) {
            Saga<String> first = saga(++lastVersion).step(steps.local("a")).deadline(limit);
            Saga<String> saga = isPivot ? first.pivot(second) : first.step(second);
            SagaRun run = sagas.register(saga).start(saga, id + lastVersion, "");
            await(
                    "the second step or the deadline",
                    () -> steps.count(second.name()) > 0 || run.status().state().isFinished());
            if (steps.count(second.name()) > 0) {
                return run;
            }
            assertThat(limit).as("a deadline that came before the second step").isLessThan(patience());
        }
    }

    @Test
    final void G10_aPivotThatHasBegun_isRepeatedUntilItsOutcomeIsKnown() throws Exception {
        Sagas sagas = bystander();
        Sagas other = bystander();
        for (Kind kind : List.of(Kind.LOCAL, Kind.REMOTE, Kind.REPEATS_ANSWERS)) {
            String pivot = kind.name();
            ThreadGate inPivot = gate();
            steps.first(
                    pivot,
                    () -> {
                        inPivot.pass();
                        ScriptedSteps.fail();
                    },
                    ScriptedSteps::fail);
            SagaRun run = startWithADeadline(sagas, steps.of(kind, pivot), true);
            assertThat(find(other, run.id()).cancel("too late")).as(pivot).isFalse();
            Instant deadline = details(other, run.id()).deadline().orElseThrow();
            await("the deadline", () -> {
                SagaDetails saga = details(other, run.id());
                return saga.started().plus(saga.age()).isAfter(deadline);
            });
            inPivot.open();
            awaitEnd(run, SagaState.COMPLETED);
            assertThat(steps.count(pivot)).isEqualTo(3);
        }
    }

    @Test
    final void G10_aPivotThatRefuses_abortsTheSaga() throws Exception {
        Saga<String> saga = saga(1).step(steps.local("a"))
                .pivot(steps.of(Kind.REPEATS_ANSWERS, "b"))
                .then(steps.local("never"));
        steps.first("b", ScriptedSteps::fail, ScriptedSteps::refuse);
        awaitEnd(process(saga).start(saga, id, ""), SagaState.COMPENSATED);
        assertThat(steps.calls).containsExactly("a", "b", "b", "undo a");
    }

    @Test
    final void G11_aForwardOnlyStepThatRefuses_needsAttention() throws Exception {
        Saga<String> saga = saga(1).step(steps.of(Kind.REMOTE, "a"))
                .then(steps.of(Kind.REMOTE, "b"))
                .then(steps.local("c"));
        assertThatIllegalArgumentException().isThrownBy(() -> saga.step(steps.local("d")));
        assertThatIllegalArgumentException().isThrownBy(() -> saga.pivot(steps.local("d")));
        steps.first("b", ScriptedSteps::refuse);
        steps.first("c", ScriptedSteps::refuse);
        Sagas sagas = process(saga);
        SagaRun run = sagas.start(saga, id, "");
        for (String step : List.of("b", "c")) {
            awaitAttention(run, SagaState.RUNNING, step);
            assertThat(run.cancel("too late")).isFalse();
            assertThat(retry(sagas)).isTrue();
        }
        awaitEnd(run, SagaState.COMPLETED);
        assertThat(steps.calls).containsExactly("a", "b", "b", "c", "c");
        assertThat(steps.remoteActions.stream().map(SagaCall::isForwardOnly)).containsExactly(false, true, true);
        assertThat(effects(id)).containsExactly("c");
    }
}
