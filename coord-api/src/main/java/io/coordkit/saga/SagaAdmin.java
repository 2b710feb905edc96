package io.coordkit.saga;

import java.util.List;
import java.util.Optional;

/**
 * Lets operators list, retry, cancel and end sagas, settle their calls, and send their signals. It needs no definitions. Give only
 * operators access. Thread-safe.
 *
 * <p>Each change takes the {@link SagaDetails#revision} that the operator saw. If the saga has changed since or is no
 * longer stored, the change does nothing and returns false. Otherwise {@code who} and {@code why} are stored with the
 * saga. Each has 1 to 300 characters. All methods throw a {@link io.coordkit.BackendUnreachableException} if the
 * database fails.
 */
public interface SagaAdmin extends AutoCloseable {

    /**
     * Returns one page of sagas, the earliest start first.
     *
     * @throws IllegalArgumentException if the beginning of the page is malformed
     */
    Page list(SagaQuery query);

    /** Returns the details of one saga; empty if it is not stored. */
    Optional<SagaDetails> show(String id);

    /** Counts the open sagas of each name and version, in that order. Versions without open sagas are left out. */
    List<Version> versions();

    /**
     * Repeats the current action or compensation now, and counts its attempts from zero. The saga then needs no
     * attention. Unless {@link SagaDetails#isRetrySafe}, check the call and settle it instead. After a forgotten key or
     * a local step in doubt, a retry settles the call as having no effect. After a signal's timeout, a retry waits that
     * long again. A retry ends no wait.
     *
     * @throws IllegalStateException if the saga has finished, or a settled call has succeeded late
     */
    boolean retry(String id, String revision, String who, String why);

    /**
     * Ends the repeats of the current call, so that an operator can check and settle it. The saga then needs attention,
     * also beyond its deadline. A local step that is running is rolled back. Another call that has begun may still take
     * effect.
     *
     * @throws IllegalStateException if the saga has finished, or its step only waits
     */
    default boolean stop(String id, String revision, String who, String why) {
        throw new UnsupportedOperationException("These sagas cannot be stopped");
    }

    /**
     * Says what has happened to the {@link SagaDetails#stoppedCall}. Read the revision first, and then check the call.
     * An aborted saga stays aborted. If the call succeeds afterwards, the saga needs attention again.
     *
     * @param tookEffect true if the call took effect, or its work was done by hand. The saga continues after it. False
     *     if it has no effect, or was undone by hand. If the saga still needs the call, it repeats it with a new key
     * @throws IllegalArgumentException if an action took effect, and the registered definition needs its result
     * @throws IllegalStateException unless the saga needs attention, and {@link SagaDetails.Call#canSettle}
     */
    default boolean settle(String id, String revision, boolean tookEffect, String who, String why) {
        throw new UnsupportedOperationException("These sagas cannot be settled");
    }

    /**
     * Says that the stopped action took effect, with this result. The result is read strictly; see
     * {@code docs/reference/values.md}. If this admin's process has not registered the definition, a process that has
     * checks the result later. After a refusal there, the saga needs attention again at that step.
     *
     * @param result as the step's codec writes it; at most 1 MiB
     * @throws IllegalArgumentException if the result is too large or refused, or the call has no result
     * @throws IllegalStateException unless the saga needs attention, and {@link SagaDetails.Call#canSettle}
     */
    default boolean settle(String id, String revision, byte[] result, String who, String why) {
        throw new UnsupportedOperationException("These sagas cannot be settled");
    }

    /**
     * Sends the signal that the saga {@link SagaDetails#waitsFor}, for example after a webhook was lost. If the saga holds
     * an unreadable value, this one replaces it. To discard that value instead, settle the call as having no effect.
     *
     * <p>The value is read strictly, as a settled result is. If this admin's process has not registered the definition, a
     * process that has checks the value later. After a refusal there, the saga needs attention.
     *
     * @param value as the signal's codec writes it. A later signal of the application is a repeat if its value is equal
     *     to this one. With another value, it fails, because it may still stand for the same event
     * @throws IllegalArgumentException if the value is refused, or larger than {@link SagaSignal#MAX_BYTES}
     * @throws IllegalStateException unless the saga waits for a signal
     */
    default boolean signal(String id, String revision, byte[] value, String who, String why) {
        throw new UnsupportedOperationException("These sagas have no signals");
    }

    /**
     * Aborts the saga, so that its steps are compensated.
     *
     * @throws IllegalStateException unless the saga {@link SagaDetails#isCancellable}
     */
    boolean cancel(String id, String revision, String who, String why);

    /**
     * Ends the saga without compensating anything. Steps that are done stay done, and a call to another service that
     * has begun may still take effect. Accepted signals are not compensated, and later ones are too late. The operator
     * must repair the data.
     *
     * @throws IllegalStateException if the saga has finished
     */
    boolean abandon(String id, String revision, String who, String why);

    /** Closes what was opened for this object alone. Does nothing for the object of {@link Sagas#admin}. */
    @Override
    void close();

    /** Some sagas. */
    interface Page {
        /** The sagas of this page. */
        List<SagaDetails> sagas();

        /** The argument of {@link SagaQuery#after} for the next page; empty after the last page. */
        String next();
    }

    /** The open sagas of one version of a definition. */
    interface Version {
        /** The name of the definition. */
        String name();

        /** The version of the definition. */
        int version();

        /** The number of sagas that have not finished. */
        long open();

        /** How many of them need attention. */
        long needingAttention();

        /** How many of them cannot continue, because no living process has registered this version with their steps. */
        long withoutProcess();
    }
}
