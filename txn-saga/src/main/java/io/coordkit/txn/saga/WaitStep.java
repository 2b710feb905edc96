package io.coordkit.txn.saga;

import io.coordkit.saga.SagaStep;
import io.coordkit.saga.internal.StepCode;
import io.coordkit.txn.Codec;
import io.coordkit.txn.core.internal.participant.SettledResults;
import io.coordkit.txn.internal.ExactReader;
import io.coordkit.txn.internal.PayloadChecks;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Decides what a saga does at a signal step or a sleep, from the step's slot. Immutable.
 *
 * <p>A saga that waits has no owner. It is due at the end of its wait, and {@link SagaDispatcher} wakes it for a signal.
 * An aborting saga also visits the signal steps that it has not reached. It closes an open slot there. It takes the
 * value of a filled one, so that the step's compensation comes next.
 */
record WaitStep(SagaRow row, SagaStep<?, ?> step, WaitSlot slot) {
    private static final Instant LATEST = Instant.parse("9999-12-31T23:59:59Z");

    /** The pause while a sender's open transaction has locked a slot. The commit of its signal ends the pause. */
    private static final Duration WHILE_SENDING = Duration.ofMillis(250);

    /** Whether {@link #decide} needs the answer of the application's function. */
    boolean needsTime() {
        return step.code() instanceof StepCode.SleepUntil && !row.isCompensating() && !slot.isReached();
    }

    /** Checks the answer of the application's function, and rounds it up to milliseconds. */
    static long millis(@Nullable Instant time) {
        if (time == null || time.isAfter(LATEST)) {
            throw new IllegalArgumentException(
                    "The function of a sleep must return a time before the year 10000, but returned " + time);
        }
        return time.isBefore(Instant.EPOCH) ? 0 : time.plusNanos(999_999).toEpochMilli();
    }

    /** False also after an {@link Error} of the codec, which {@link #decide} then reports as a failure of the step. */
    boolean hasReadableSignal() {
        try {
            return slot.isFilled() && refusal(step.result().orElseThrow(), slot).isEmpty();
        } catch (Error e) {
            return false;
        }
    }

    /** @param timeMs counts only if {@link #needsTime} */
    SagaChange decide(long timeMs) {
        SagaChange change = new SagaChange(row);
        if (slot.isFilled()) {
            return refusal(step.result().orElseThrow(), slot)
                    .map(why -> change.stop(SagaRow.Attention.SIGNAL_UNREADABLE, why))
                    .orElseGet(() -> change.signalled(slot.value().toByteArray()));
        }
        if (row.isCompensating()) {
            return change.close(slot).undone();
        }
        long until = slot.isReached() ? slot.untilMs() : end(timeMs);
        return until > slot.readMs() && slot.isOpen()
                ? change.waitUntil(slot, until)
                : change.waitIsOver(slot.until(until));
    }

    /** Stores the decision, or postpones it if a sender has the slot. Empty if this process has lost the saga. */
    Optional<SagaChange> store(SagaEngine engine, SagaChange decision) {
        Optional<SagaChange> stored = engine.store(decision);
        return stored.isPresent() || decision.slots.isEmpty()
                ? stored
                : engine.store(new SagaChange(row).release(WHILE_SENDING));
    }

    private long end(long timeMs) {
        if (step.code() instanceof StepCode.Signal<?, ?> signal) {
            return slot.readMs() + signal.timeout().toMillis();
        }
        return step.code() instanceof StepCode.Sleep<?, ?> sleep
                ? slot.readMs() + sleep.duration().toMillis()
                : timeMs;
    }

    /** Says why the value of a filled slot cannot be used. */
    private static Optional<String> refusal(Codec<?> codec, WaitSlot slot) {
        byte[] value = slot.value().toByteArray();
        return slot.state() == WaitSlot.State.FILLED_BY_HAND ? strictRefusal(codec, value) : refusal(codec, value);
    }

    /** Says why an operator's value cannot be used. */
    static Optional<String> strictRefusal(Codec<?> codec, byte[] value) {
        return new SettledResults(Optional.of(codec)).refusal("The signal's value", value);
    }

    /** Says why the step's codec cannot read what a sender's codec has written. The text never quotes the value. */
    static Optional<String> refusal(Codec<?> codec, byte[] value) {
        Optional<String> fault;
        try {
            fault = codec instanceof ExactReader<?> exact
                    ? exact.renamedProperty(value.clone())
                            .map(name -> "The signal's value lacks a property of the step's class, '" + name
                                    + "', and has an unknown one. The step would read 0 or false")
                    : Optional.empty();
            if (fault.isEmpty()) {
                var _ = PayloadChecks.readNew(codec, value.clone());
            }
        } catch (IOException | RuntimeException e) {
            fault = Optional.of("The step's codec cannot read the signal's value ("
                    + e.getClass().getSimpleName() + ")");
        }
        return fault.map(why -> why + ". Give the sender and the step the same SagaSignal. Expected: "
                + new SettledResults(Optional.of(codec)).expected().format());
    }
}
