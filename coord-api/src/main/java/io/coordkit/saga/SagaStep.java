package io.coordkit.saga;

import io.coordkit.saga.SagaContext.Local;
import io.coordkit.saga.SagaContext.Outside;
import io.coordkit.saga.internal.SagaNames;
import io.coordkit.saga.internal.StepCode;
import io.coordkit.txn.Codec;
import io.coordkit.txn.ParticipantType;
import io.coordkit.txn.RefusedException;
import java.util.Optional;
import java.util.function.BiFunction;
import org.jspecify.annotations.Nullable;

/**
 * One step of a {@link Saga}. Keep it in a constant, by which later steps ask for its result. Immutable.
 *
 * <ul>
 *   <li>A <b>local</b> step writes to the database of the sagas. Its writes commit together with the saga's progress,
 *       so they take effect once. Its code may run several times, and must have no other effects.
 *   <li>A <b>remote</b> step calls a guarded participant in another service, which has the action and the compensation.
 *   <li>An <b>outside</b> step calls any other service, with an idempotency key. Its code may run several times, also in
 *       several processes at once. Give each call a time limit.
 * </ul>
 *
 * <p>An action refuses by throwing a {@link RefusedException} with a business reason. After any other exception, it is
 * repeated. A compensation cannot refuse, and is repeated after every exception. A name has 1 to 64 ASCII letters,
 * digits, dots, hyphens and underscores. A result may take 1 MiB. The code must be thread-safe.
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

    /** Returns a local step with a result, which cannot be undone. */
    public static <I, R> SagaStep<I, R> local(String name, Codec<R> result, Action<Local, I, R> action) {
        return new SagaStep<>(name, result, new StepCode.Local<>(action, null));
    }

    /** Returns a local step with a compensation, and without a result. */
    public static <I> SagaStep<I, Void> local(String name, Work<Local, I> action, Work<Local, I> compensation) {
        return new SagaStep<>(name, null, new StepCode.Local<>(asAction(action), asCompensation(compensation)));
    }

    /** Returns a local step without a result, which cannot be undone. */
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

    /** Returns a call to an outside service, with a result and a compensation. */
    public static <I, R> SagaStep<I, R> outside(
            String name,
            KeyGuarantee guarantee,
            Codec<R> result,
            Action<Outside, I, R> action,
            Compensation<Outside, I, R> compensation) {
        return new SagaStep<>(name, result, new StepCode.Outside<>(guarantee, action, compensation));
    }

    /** Returns a call to an outside service with a result, which cannot be undone. */
    public static <I, R> SagaStep<I, R> outside(
            String name, KeyGuarantee guarantee, Codec<R> result, Action<Outside, I, R> action) {
        return new SagaStep<>(name, result, new StepCode.Outside<>(guarantee, action, null));
    }

    /** Returns a call to an outside service with a compensation, and without a result. */
    public static <I> SagaStep<I, Void> outside(
            String name, KeyGuarantee guarantee, Work<Outside, I> action, Work<Outside, I> compensation) {
        return new SagaStep<>(
                name, null, new StepCode.Outside<>(guarantee, asAction(action), asCompensation(compensation)));
    }

    /** Returns a call to an outside service without a result, which cannot be undone. */
    public static <I> SagaStep<I, Void> outside(String name, KeyGuarantee guarantee, Work<Outside, I> action) {
        return new SagaStep<>(name, null, new StepCode.Outside<>(guarantee, asAction(action), null));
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
