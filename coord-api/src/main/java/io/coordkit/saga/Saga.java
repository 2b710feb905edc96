package io.coordkit.saga;

import io.coordkit.saga.internal.SagaNames;
import io.coordkit.saga.internal.StepCode;
import io.coordkit.txn.Codec;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The definition of a saga, which is a sequence of steps that each commit independently. Immutable.
 *
 * <p>The first steps each have a compensation, which undoes the step if the saga aborts. At most one pivot follows: a
 * step that may still refuse, but cannot be undone. The last steps cannot abort the saga. In this example, a refusal of
 * {@code SHIP} undoes the charge and the reservation:
 *
 * <pre>{@code
 * static final Saga<Order> CHECKOUT = Saga.named("checkout", 1, ORDER_CODEC)
 *         .step(RESERVE)
 *         .step(CHARGE)
 *         .pivot(SHIP)
 *         .then(SEND_MAIL)
 *         .deadline(Duration.ofDays(3));
 * }</pre>
 *
 * <p>A refusal, the deadline, a signal's timeout or a cancellation aborts a saga. Its steps are then compensated in
 * reverse order. A saga keeps the version with which it started. So increase the version when you add, remove, rename
 * or reorder steps, and keep the old version registered until none of its sagas is open.
 *
 * <p>Each method that adds a step throws an {@link IllegalArgumentException} if the step is out of order, if its name
 * is taken, or if there are more than {@value #MAX_STEPS} steps.
 *
 * <h2>Deploys</h2>
 *
 * <p>With a new version, open sagas continue with their old steps and classes. If you roll that deploy back, the sagas
 * of the new version are stuck until you redeploy it. With the same version, changed steps leave open sagas stuck, and
 * a changed class reads the stored values. If a primitive JSON property was renamed, the saga then needs attention.
 * <b>Another renamed property is read as null.</b> To get an error, use a record with
 * {@code @JsonProperty(required = true)}. For signals, see {@code SagaSignal}.
 *
 * <p>A client may retry its request for a saga of version 1 after you have deployed version 2. If the process has both
 * versions, {@code start} returns the old saga if the inputs are equal when read with the old class. With only version
 * 2, {@code start} fails unless the input has the same bytes, so use {@code find}; {@code result} fails too. A process
 * that has not registered the saga cannot check its version, so check {@code status().version()} before you read a
 * result.
 *
 * @param <I> the type of the input
 */
public final class Saga<I> {
    /** The greatest number of steps. */
    public static final int MAX_STEPS = 50;

    private final String name;
    private final int version;
    private final Codec<I> input;
    private final List<SagaStep<? super I, ?>> steps;
    private final int reversible;
    private final boolean hasPivot;
    private final @Nullable Duration deadline;

    private Saga(
            String name,
            int version,
            Codec<I> input,
            List<SagaStep<? super I, ?>> steps,
            int reversible,
            boolean hasPivot,
            @Nullable Duration deadline) {
        this.name = name;
        this.version = version;
        this.input = input;
        this.steps = steps;
        this.reversible = reversible;
        this.hasPivot = hasPivot;
        this.deadline = deadline;
    }

    /**
     * Returns a definition without steps.
     *
     * @param name 1 to 64 ASCII letters, digits, dots, hyphens and underscores
     * @param version 1 or greater
     * @param input the codec of the input, which can have up to 1 MiB. Equal inputs must give equal bytes
     */
    public static <I> Saga<I> named(String name, int version, Codec<I> input) {
        if (version < 1) {
            throw new IllegalArgumentException("version must be 1 or greater, was " + version);
        }
        return new Saga<>(SagaNames.name("The name of a saga", name), version, input, List.of(), 0, false, null);
    }

    /** Adds a step that is compensated if the saga aborts. It must have a compensation. */
    public Saga<I> step(SagaStep<? super I, ?> step) {
        require(steps.size() == reversible, step, "comes after a step that cannot be undone. Add it with then(...)");
        require(
                step.code().hasCompensation(),
                step,
                "has no compensation. Give it one, which may be empty, or add it with pivot(...) or then(...)");
        return with(step, reversible + 1, false);
    }

    /**
     * Adds the pivot: the last step that may abort the saga by a refusal. The pivot itself cannot be undone, like the
     * shipping of a parcel. Once it has begun, neither the deadline nor a cancellation aborts the saga. It is retried
     * until it has succeeded or refused.
     */
    public Saga<I> pivot(SagaStep<? super I, ?> step) {
        require(
                steps.size() == reversible,
                step,
                "cannot be the pivot, because an earlier step cannot be undone. Add it with then(...)");
        require(
                !(step.code() instanceof StepCode.External<?, ?> external)
                        || external.guarantee().isAnswerRepeated(),
                step,
                "cannot be the pivot, because a late call could succeed after its refusal. A pivot needs a service"
                        + " with KeyGuarantee.repeatsAnswers");
        return with(step, reversible, true);
    }

    /**
     * Adds a step that is never undone, such as a confirmation mail. Once the step has begun, the saga cannot abort. If
     * the step refuses, the saga needs attention: it waits for an operator.
     */
    public Saga<I> then(SagaStep<? super I, ?> step) {
        return with(step, reversible, hasPivot);
    }

    /**
     * Sets how long a saga may take, counted from its start. After this time, the saga aborts, unless it has reached a
     * step that cannot be undone. A call that is running then may still finish. By default, there is no deadline.
     *
     * @param limit from 1 ms to 10 years
     */
    public Saga<I> deadline(Duration limit) {
        return new Saga<>(name, version, input, steps, reversible, hasPivot, SagaNames.time("deadline", limit));
    }

    private Saga<I> with(SagaStep<? super I, ?> step, int newReversible, boolean newHasPivot) {
        require(steps.stream().noneMatch(other -> other.name().equals(step.name())), step, "occurs twice");
        require(steps.size() < MAX_STEPS, step, "is one too many. A saga has at most " + MAX_STEPS + " steps");
        List<SagaStep<? super I, ?>> all = new ArrayList<>(steps);
        all.add(step);
        return new Saga<>(name, version, input, List.copyOf(all), newReversible, newHasPivot, deadline);
    }

    private void require(boolean condition, SagaStep<?, ?> step, String fault) {
        if (!condition) {
            throw new IllegalArgumentException(this + ": step '" + step.name() + "' " + fault);
        }
    }

    /** The name that all versions share. */
    public String name() {
        return name;
    }

    /** The version of this definition. */
    public int version() {
        return version;
    }

    /** The codec of the input. */
    public Codec<I> input() {
        return input;
    }

    /** All steps, in order. */
    public List<SagaStep<? super I, ?>> steps() {
        return steps;
    }

    /** The number of steps that were added by {@link #step}. They are the first ones. */
    public int reversibleSteps() {
        return reversible;
    }

    /** Whether a pivot follows the reversible steps. */
    public boolean hasPivot() {
        return hasPivot;
    }

    /** The time from a saga's start to its deadline; empty if there is none. */
    public Optional<Duration> deadline() {
        return Optional.ofNullable(deadline);
    }

    @Override
    public String toString() {
        return "Saga '" + name + "' version " + version;
    }
}
