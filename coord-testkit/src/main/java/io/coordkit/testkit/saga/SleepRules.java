package io.coordkit.testkit.saga;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import io.coordkit.saga.Saga;
import io.coordkit.saga.SagaDetails;
import io.coordkit.saga.SagaRun;
import io.coordkit.saga.SagaState;
import io.coordkit.saga.SagaStep;
import io.coordkit.saga.Sagas;
import io.coordkit.saga.SignalOutcome;
import java.time.Duration;
import java.time.Instant;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Test;

/** The rule of {@link SagaContract} for steps that wait for a time. */
abstract class SleepRules extends SignalAbortRules {
    private static final Duration NAP = Duration.ofMillis(200);

    @Test
    final void G25_aSleepEndsAtItsTime_andCountsNoAttempts() throws Exception {
        AtomicReference<Instant> end = new AtomicReference<>();
        Sagas sagas = process(saga(1).step(steps.local("unused")), "max-attempts", "1");
        Saga<String> saga = saga(2).step(SagaStep.sleep("nap", NAP))
                .step(SagaStep.sleepUntil("past", (step, input) -> Instant.MIN))
                .step(SagaStep.sleepUntil("soon", (step, input) -> {
                    end.set(now(sagas, id).plus(NAP));
                    return end.get();
                }));
        awaitEnd(sagas.register(saga).start(saga, id, ""), SagaState.COMPLETED);
        SagaDetails ended = details(sagas, id);
        assertThat(end.get()).isAfterOrEqualTo(ended.started().plus(NAP).plus(NAP));
        assertThat(ended.finished().orElseThrow()).isAfterOrEqualTo(end.get());
    }

    @Test
    final void G25_aSleepKeepsItsEnd_afterARestartAndARetry() throws Exception {
        SagaStep<String, String> a = steps.local("a");
        Saga<String> saga = saga(1).step(a)
                .step(SagaStep.sleepUntil("date", (step, input) -> {
                    steps.call("date of " + step.result(a));
                    return Instant.parse(input);
                }))
                .step(SagaStep.sleep("day", LONG))
                .step(steps.local("b"));
        Instant date = Instant.parse("9999-01-02T03:04:05.006Z");
        try (Sagas first = process(saga)) {
            first.start(saga, id, date.toString());
            assertThat(awaitWait(first, id, "date")).isEqualTo(date);
        }
        Sagas second = process(saga);
        SagaRun run = find(second, id);
        assertStillWaitsAfterARetry(second, date);
        Instant before = now(second, id);
        run.endWait("date");
        Instant tomorrow = awaitWait(second, id, "day");
        assertThat(tomorrow).isBetween(before.plus(LONG), now(second, id).plus(LONG));
        assertStillWaitsAfterARetry(second, tomorrow);

        find(bystander(), id).endWait("day");
        awaitEnd(run, SagaState.COMPLETED);
        assertThat(steps.calls).containsExactly("a", "date of A", "b");
    }

    private void assertStillWaitsAfterARetry(Sagas sagas, Instant end) {
        assertThat(retry(sagas)).isTrue();
        await(
                "the return to the wait",
                () -> details(sagas, id)
                        .nextAttempt()
                        .filter(next -> !next.isBefore(end))
                        .isPresent());
        SagaDetails saga = details(sagas, id);
        SagaDetails.Wait wait = saga.waitsFor().orElseThrow();
        assertThat(wait.until()).hasValue(end);
        assertThat(wait.isForSignal()).isFalse();
        assertThat(saga.attempts()).isZero();
        assertThat(saga.owner()).isEmpty();
        assertThat(saga.needsAttention()).isFalse();
    }

    @Test
    final void G25_aCancellationOrTheDeadline_endsASleep() throws Exception {
        Saga<String> saga = saga(1).step(steps.local("a"))
                .step(SagaStep.sleep("nap", Duration.ofMillis(1)))
                .step(SagaStep.sleep("day", LONG))
                .then(steps.local("never"));
        Sagas sagas = process(saga);
        SagaRun run = sagas.start(saga, id, "");
        awaitWait(sagas, id, "day");
        assertThat(run.cancel("The reminder is not needed")).isTrue();
        awaitEnd(run, SagaState.COMPENSATED);
        assertThat(steps.calls).containsExactly("a", "undo a");

        Saga<String> hurried = saga(2).step(SagaStep.sleep("day", LONG)).deadline(NAP);
        SagaRun late = sagas.register(hurried).start(hurried, id + "-2", "");
        assertThat(awaitEnd(late, SagaState.COMPENSATED).abortCause()).isEqualTo("deadline");
    }

    @Test
    final void G25_anEndAfterTheYear9999_isAFailureOfTheStep() throws Exception {
        Saga<String> saga = saga(1).step(SagaStep.sleepUntil("date", (step, input) -> Instant.MAX));
        Sagas sagas = process(saga, "max-attempts", "2");
        awaitAttention(sagas.start(saga, id, ""), SagaState.RUNNING, "date");
        assertThat(details(sagas, id).lastError()).contains("year 10000");
    }

    @Test
    final void G25_aTestCanEndAWait_butOnlyOneThatTheSagaComesTo() throws Exception {
        Saga<String> saga = saga(1).step(steps.local("a"))
                .step(steps.waitFor("paid", LONG))
                .step(SagaStep.sleep("day", LONG))
                .step(steps.waitFor("packed", LONG));
        Sagas sagas = process(saga);
        SagaRun run = sagas.start(saga, id, "");
        assertThatIllegalArgumentException().isThrownBy(() -> run.endWait("a"));
        assertThatIllegalArgumentException().isThrownBy(() -> run.endWait("unknown"));
        assertThat(sagas.signal(id, PAID, "5")).isEqualTo(SignalOutcome.ACCEPTED);
        assertThatIllegalStateException().isThrownBy(() -> run.endWait("paid"));
        run.endWait("day");
        run.endWait("packed");
        assertThat(awaitEnd(run, SagaState.COMPENSATED).abortCause()).isEqualTo("timeout");
        assertThat(steps.calls).containsExactly("a", "undo paid", "undo a");
        assertThatIllegalStateException().isThrownBy(() -> run.endWait("packed"));
    }
}
