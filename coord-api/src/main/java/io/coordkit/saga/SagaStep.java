package io.coordkit.saga;

import io.coordkit.saga.SagaContext.Local;
import io.coordkit.saga.SagaContext.Outside;
import io.coordkit.saga.internal.SagaNames;
import io.coordkit.saga.internal.StepCode;
import io.coordkit.txn.Codec;
import io.coordkit.txn.ParticipantType;
import io.coordkit.txn.RefusedException;
import java.time.Duration;
import java.time.Instant;
import java.util.Objects;
import java.util.Optional;
import java.util.function.BiFunction;
import org.jspecify.annotations.Nullable;

/**
 * One step of a {@link Saga}. Keep the step in a constant, because later steps use that constant to ask for the step's
 * result. Immutable.
 *
 * <ul>
 *   <li>A <b>local</b> step writes to the database of the sagas. Its writes commit together with the saga's progress,
 *       so they take effect once. Its code may run several times, and must have no other side effects.
 *   <li>A <b>remote</b> step calls a Coordkit participant in another service. That participant contains the action and
 *       the compensation, and deduplicates calls.
 *   <li>An <b>external</b> step ({@code outside}) calls any other service, with an idempotency key. Its code may run
 *       several times, also in several processes at once. Set a timeout on each call.
 *   <li>A <b>signal</b> step waits for a value from the application, and a <b>sleep</b> waits for a time. A saga that
 *       waits uses no thread and no memory. See {@code docs/guides/signals.md}.
 * </ul>
 *
 * <p>An action refuses by throwing a {@link RefusedException} with a business reason. After any other exception, the
 * action is retried. A compensation cannot refuse, and is retried after every exception. A step's name has 1 to 64
 * ASCII letters, digits, dots, hyphens and underscores. A result can have up to 1 MiB. The step's code must be
 * thread-safe.
 *
 * @param <I> the type of the saga's input
 * @param <R> the type of the result; {@code Void} if there is none
 */
public final class SagaStep<I, R> {
    private final String name;
    private final @Nullable Codec<R> result;
    private final StepCode<I, R> code;

    private SagaStep(String name, @Nullable Codec<R> result, StepCode<I, R> code) {
        this.name = SagaNames.name("The name of a step", name);
        this.result = result;
        this.code = code;
    }

    /** An action with a result. */
    @FunctionalInterface
    public interface Action<C extends SagaContext, I, R> {
        /** Returns the result, which must not be null if the step has a codec. */
        @Nullable
        R run(C step, I input) throws Exception;
    }

    /** The compensation of an action with a result. */
    @FunctionalInterface
    public interface Compensation<C extends SagaContext, I, R> {
        /**
         * Undoes the action.
         *
         * @param result what the action returned. With {@link KeyGuarantee#remembersCancels}, it is null if the
         *     action has refused or its outcome is unknown
         */
        void run(C step, I input, R result) throws Exception;
    }

    /** An action or a compensation of a step without a result. */
    @FunctionalInterface
    public interface Work<C extends SagaContext, I> {
        /** Does the work. */
        void run(C step, I input) throws Exception;
    }

    /** Returns a local step with a result and a compensation. */
    public static <I, R> SagaStep<I, R> local(
            String name, Codec<R> result, Action<Local, I, R> action, Compensation<Local, I, R> compensation) {
        return new SagaStep<>(name, result, new StepCode.Local<>(action, compensation));
    }

    /** Returns a local step with a result. The step has no compensation, so it cannot be undone. */
    public static <I, R> SagaStep<I, R> local(String name, Codec<R> result, Action<Local, I, R> action) {
        return new SagaStep<>(name, result, new StepCode.Local<>(action, null));
    }

    /** Returns a local step with a compensation, and without a result. */
    public static <I> SagaStep<I, Void> local(String name, Work<Local, I> action, Work<Local, I> compensation) {
        return new SagaStep<>(name, null, new StepCode.Local<>(asAction(action), asCompensation(compensation)));
    }

    /** Returns a local step without a result. The step has no compensation, so it cannot be undone. */
    public static <I> SagaStep<I, Void> local(String name, Work<Local, I> action) {
        return new SagaStep<>(name, null, new StepCode.Local<>(asAction(action), null));
    }

    /**
     * Returns a step that calls a guarded participant in another service.
     *
     * @param request builds the request from the input and from earlier results. It runs before each call, and must
     *     return an equal request each time. It cannot refuse
     */
    public static <I, Q, R> SagaStep<I, R> remote(
            String name, ParticipantType<Q, R> participant, BiFunction<SagaContext, I, Q> request) {
        return new SagaStep<>(name, participant.result().orElse(null), new StepCode.Remote<>(participant, request));
    }

    /** Returns a call to an external service, with a result and a compensation. */
    public static <I, R> SagaStep<I, R> outside(
            String name,
            KeyGuarantee guarantee,
            Codec<R> result,
            Action<Outside, I, R> action,
            Compensation<Outside, I, R> compensation) {
        return new SagaStep<>(name, result, new StepCode.External<>(guarantee, action, compensation));
    }

    /**
     * Returns a step that calls an external service and has a result. It has no compensation, so it cannot be undone.
     */
    public static <I, R> SagaStep<I, R> outside(
            String name, KeyGuarantee guarantee, Codec<R> result, Action<Outside, I, R> action) {
        return new SagaStep<>(name, result, new StepCode.External<>(guarantee, action, null));
    }

    /** Returns a call to an external service with a compensation, and without a result. */
    public static <I> SagaStep<I, Void> outside(
            String name, KeyGuarantee guarantee, Work<Outside, I> action, Work<Outside, I> compensation) {
        return new SagaStep<>(
                name, null, new StepCode.External<>(guarantee, asAction(action), asCompensation(compensation)));
    }

    /**
     * Returns a step that calls an external service and has no result. It has no compensation, so it cannot be undone.
     */
    public static <I> SagaStep<I, Void> outside(String name, KeyGuarantee guarantee, Work<Outside, I> action) {
        return new SagaStep<>(name, null, new StepCode.External<>(guarantee, asAction(action), null));
    }

    /**
     * Returns a step that waits for a signal, whose value is the step's result. The signal may come before the saga has
     * reached the step.
     *
     * <p>If the signal does not come within the timeout, the saga aborts. A step that was added by {@link Saga#then} is
     * an exception, because its saga can no longer abort. That saga needs attention instead, and still continues if the
     * signal comes later.
     *
     * @param timeout counts from the time at which the saga reaches the step; from 1 ms to 10 years
     * @param compensation runs if the saga accepts the signal and aborts later, for example to refund a payment. It
     *     runs in a local transaction, so use the outbox if it must call another service. A signal can come early, so
     *     the compensation may run although the saga never reached this step. Results of earlier steps may be missing
     *     then. So put all data that it needs into the saga's input or the signal
     */
    public static <I, R> SagaStep<I, R> signal(
            SagaSignal<R> signal, Duration timeout, Compensation<Local, I, R> compensation) {
        return waitingFor(signal, timeout, Objects.requireNonNull(compensation, "compensation"));
    }

    /**
     * Returns a step that waits for a signal, and has no compensation. The saga could not undo such a signal after an
     * abort. So it does not accept the signal while a deadline, a cancellation or another step can still abort the
     * saga. The sender then gets {@link SignalOutcome#TOO_EARLY}, and must send the signal again later.
     *
     * @param timeout as for the step with a compensation
     */
    public static <I, R> SagaStep<I, R> signal(SagaSignal<R> signal, Duration timeout) {
        return waitingFor(signal, timeout, null);
    }

    private static <I, R> SagaStep<I, R> waitingFor(
            SagaSignal<R> signal, Duration timeout, @Nullable Compensation<Local, I, R> compensation) {
        return new SagaStep<>(
                signal.name(), signal.codec(), new StepCode.Signal<>(SagaNames.time("timeout", timeout), compensation));
    }

    /**
     * Returns a step that waits for some time, by the database's clock. It needs no compensation.
     *
     * @param duration counts from the time at which the saga reaches the step; from 1 ms to 10 years
     */
    public static <I> SagaStep<I, Void> sleep(String name, Duration duration) {
        return new SagaStep<>(name, null, new StepCode.Sleep<>(SagaNames.time("duration", duration)));
    }

    /**
     * Returns a step that waits until the database's clock has reached a time. It needs no compensation.
     *
     * @param time computes the end of the sleep from the input and from earlier results. Its answer is stored when the
     *     saga reaches the step. A time in the past ends the step at once. A time after the year 9999 is a failure of
     *     the step
     */
    public static <I> SagaStep<I, Void> sleepUntil(String name, BiFunction<SagaContext, I, Instant> time) {
        return new SagaStep<>(name, null, new StepCode.SleepUntil<>(Objects.requireNonNull(time, "time")));
    }

    private static <C extends SagaContext, I> Action<C, I, Void> asAction(Work<C, I> work) {
        return (step, input) -> {
            work.run(step, input);
            return null;
        };
    }

    private static <C extends SagaContext, I> Compensation<C, I, Void> asCompensation(Work<C, I> work) {
        return (step, input, none) -> work.run(step, input);
    }

    /** The name, which identifies the step within its saga. */
    public String name() {
        return name;
    }

    /** The codec of the result; empty if the step has none. */
    public Optional<Codec<R>> result() {
        return Optional.ofNullable(result);
    }

    /** Internal: the code of the step, for Coordkit's own modules. The returned type may change at any time. */
    public StepCode<I, R> code() {
        return code;
    }

    @Override
    public String toString() {
        return "SagaStep[" + name + "]";
    }
}
