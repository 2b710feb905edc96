package io.coordkit.saga;

import java.time.Duration;
import java.util.Optional;

/**
 * A handle for one saga, whichever process runs it. The saga continues if the handle is dropped. Thread-safe.
 *
 * <p>The methods throw a {@link io.coordkit.BackendUnreachableException} if the database fails. They throw an
 * {@link IllegalStateException} if {@link Sagas} is closed. They also throw it if the saga is not stored, because the
 * transaction of its start has not committed or its retention is over.
 */
public interface SagaRun {

    /** The id with which the saga was started. */
    String id();

    /** True if the call that returned this handle has started the saga; false if the saga existed before. */
    boolean isNew();

    /** Returns the current state. */
    SagaStatus status();

    /**
     * Waits until the saga has finished or needs attention. The saga continues if the wait ends first.
     *
     * @return the state at the end of the wait
     */
    SagaStatus await(Duration maxWait) throws InterruptedException;

    /**
     * Returns the stored result of a step, also after its compensation. Empty if the step has stored none.
     *
     * @throws IllegalStateException if the given step could misread the stored result, because it belongs to another
     *     version of the definition. Such a step is accepted only if the saga's own version is registered too, and both
     *     versions read the same value
     */
    <R> Optional<R> result(SagaStep<?, R> step);

    /**
     * Aborts the saga, unless it has reached a step that cannot be undone. Does not wait for the compensations.
     *
     * <p>This method usually does not wait for a running step. It does wait if a local step has locked the saga's row,
     * until that step's transaction ends. A local step locks the row in two cases: its process has taken the saga over
     * from another one, or the step has called a stored procedure. A process that wants to take the saga over then
     * waits too.
     *
     * @param reason 1 to 300 characters
     * @return true if the saga has aborted, by this call or earlier; false if it is too late
     */
    boolean cancel(String reason);

    /**
     * For tests: ends a sleep, or lets a signal's timeout happen now. If the saga has not reached that step yet, this
     * method first waits for it, up to 30 s. It does not wait for the steps or compensations that follow.
     *
     * @param step the name of the sleep or of the signal
     * @throws IllegalArgumentException if the saga has no such step
     * @throws IllegalStateException if the saga does not wait at that step within 30 s, for example because the signal
     *     has already come
     */
    default void endWait(String step) throws InterruptedException {
        throw new UnsupportedOperationException("These sagas cannot wait");
    }
}
