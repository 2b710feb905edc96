package io.coordkit.saga;

import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Optional;

/**
 * A handle for one saga, whichever process runs it. The saga continues if the handle is dropped. Thread-safe.
 *
 * <p>The methods throw a {@link io.coordkit.BackendUnreachableException} if the database fails. They throw an
 * {@link IllegalStateException} if {@link Sagas} is closed. They also throw it if the saga is not stored, because the
 * transaction that started it has not committed, or its retention period has expired. Inside that transaction,
 * {@link #status} shows the saga as it was stored, if Coordkit, Spring or JTA has begun the transaction.
 *
 * <h2>Moving a timer</h2>
 *
 * <p>To move a sleeping saga to another time, start a new saga and cancel the old one in the same transaction. Even
 * after a crash, exactly one of the two is then active. Pass your connection to both calls, cancel last, and roll back
 * if {@code cancel} returns false. With JPA, flush before you cancel. Give the new saga a new ID, because {@code start}
 * would otherwise return the cancelled one.
 */
public interface SagaRun {

    /** The ID with which the saga was started. */
    String id();

    /** True if the call that returned this handle has started the saga; false if the saga existed before. */
    boolean isNew();

    /** Returns the current state. */
    SagaStatus status();

    /**
     * Waits until the saga has finished or needs attention. The saga continues if the wait ends first.
     *
     * @return the state at the end of the wait
     * @throws IllegalStateException at once, if this thread's open transaction has started, signalled or cancelled the
     *     saga. The saga could continue only after the commit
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
     * <p>The cancellation {@linkplain Sagas joins this thread's transaction}, and then locks as
     * {@link #cancel(Connection, String)} does. It commits at once if there is none, or if a step cancels its own saga.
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
     * Cancels the saga in the caller's transaction. The saga aborts if, and only if, that transaction commits. For
     * example, a transaction can start a new timer and cancel the old one, so that exactly one of them remains.
     *
     * <p><b>Call this method last, and commit soon.</b> It locks the saga's row, so the saga cannot continue until the
     * transaction ends. A running local step then waits for that row. If the caller later needs a row that the step has
     * written, the two deadlock, and the database rolls one of them back.
     *
     * @param transaction a connection to the database of the sagas, without auto-commit
     * @param reason 1 to 300 characters
     * @return true only if this call cancels the saga. False if it is too late, and also if the saga has already
     *     aborted. So of two callers that replace one saga, only the first gets true
     * @throws IllegalStateException if the connection has auto-commit, or leads to another database
     * @throws SQLException if a statement fails, or if another transaction keeps the saga's row locked for 5 s. Roll the
     *     transaction back then. Above {@code READ COMMITTED}, the saga's progress can cause a serialization failure
     */
    boolean cancel(Connection transaction, String reason) throws SQLException;

    /**
     * As {@link #cancel(Connection, String)}, in this thread's transaction.
     *
     * @throws IllegalStateException if this thread has no such transaction on the database of the sagas
     * @throws io.coordkit.txn.TxnException if a statement fails, or the saga's row stays locked. Roll the transaction back
     *     then
     */
    boolean cancelInTransaction(String reason);

    /**
     * For tests: ends a sleep, or lets a signal's timeout happen now. If the saga has not reached that step yet, this
     * method first waits for it, up to 30 s. It does not wait for the steps or compensations that follow.
     *
     * @param step the name of the sleep or of the signal
     * @throws IllegalArgumentException if the saga has no such step
     * @throws IllegalStateException if the saga does not wait at that step within 30 s, for example because the signal
     *     has already come. Also where {@link #await} throws it
     */
    void endWait(String step) throws InterruptedException;
}
