package io.coordkit.console.internal.saga;

import io.coordkit.saga.SagaDetails;
import io.coordkit.saga.SagaDetails.Step;
import io.coordkit.saga.SagaDetails.Wait;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Answers questions about the signal steps and the sleeps of a saga. */
final class SagaWaits {
    static final String SIGNAL = "signal";
    static final String SLEEP = "sleep";
    static final String SIGNALLED = "signalled";

    private SagaWaits() {}

    static Optional<Step> current(SagaDetails saga) {
        return saga.steps().stream()
                .filter(step -> saga.step().equals(Optional.of(step.name())))
                .findFirst();
    }

    /** Whether the saga waits as its definition says, so that nothing is wrong. */
    static boolean isHealthy(SagaDetails saga) {
        return saga.waitsFor().isPresent() && !saga.needsAttention();
    }

    static boolean isOverdue(SagaDetails saga) {
        return saga.needsAttention() && saga.waitsFor().flatMap(Wait::until).isPresent();
    }

    static boolean isUnreadable(SagaDetails saga) {
        return saga.waitsFor().filter(wait -> wait.until().isEmpty()).isPresent();
    }

    static boolean takesSignal(SagaDetails saga) {
        return saga.waitsFor().filter(Wait::isForSignal).isPresent();
    }

    /** Whether the current step has a call that could be stopped. The only call of a signal step is its compensation. */
    static boolean hasCall(SagaDetails saga) {
        return current(saga)
                .filter(step -> List.of(SIGNAL, SLEEP).contains(step.kind()))
                .map(SagaWaits::isCompensatingSignal)
                .orElse(true);
    }

    /** Returns the end of the wait, or the saga's deadline if that aborts it earlier. */
    static Optional<Instant> until(SagaDetails saga) {
        return saga.waitsFor()
                .flatMap(Wait::until)
                .map(end -> saga.deadline()
                        .filter(deadline -> saga.isCancellable() && deadline.isBefore(end))
                        .orElse(end));
    }

    /** Says in one sentence what a healthy saga waits for. */
    static String describe(SagaDetails saga) {
        boolean isDeadlineFirst = !until(saga).equals(saga.waitsFor().flatMap(Wait::until));
        return (takesSignal(saga) ? "The saga waits for the signal '" : "The saga sleeps at step '")
                + saga.step().orElse("") + "' until "
                + (isDeadlineFirst ? "its deadline aborts it at " : takesSignal(saga) ? "the timeout at " : "")
                + until(saga).orElseThrow().truncatedTo(ChronoUnit.SECONDS);
    }

    static Stream<Step> signals(SagaDetails saga) {
        return saga.steps().stream().filter(step -> step.kind().equals(SIGNAL));
    }

    /** Whether the signal of some step has not come. */
    static boolean expectsSignals(SagaDetails saga) {
        return signals(saga).map(Step::state).anyMatch(List.of("pending", "running", "waiting", "no effect")::contains);
    }

    /** Whether the saga has accepted this step's signal, and must still use or compensate it. */
    static boolean holdsSignal(Step step) {
        return step.state().equals(SIGNALLED) || isCompensatingSignal(step);
    }

    private static boolean isCompensatingSignal(Step step) {
        return step.kind().equals(SIGNAL) && step.state().equals("compensating");
    }
}
