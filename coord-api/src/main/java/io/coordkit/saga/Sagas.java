package io.coordkit.saga;

import java.sql.Connection;
import java.sql.SQLException;
import java.util.Optional;

/**
 * The saga orchestrator, which starts and runs sagas. All processes on one database share the work: if one dies,
 * another one takes over its sagas. The module {@code txn-saga} implements this interface, and
 * {@code docs/guides/sagas.md} describes it. Thread-safe.
 *
 * <p>A saga's ID has 1 to 64 printable ASCII characters without spaces. Starting a saga is idempotent. If a saga with
 * the ID is already stored, {@code start} returns that saga, and starts no second one. But if the stored saga has
 * another name or input, {@code start} throws an {@link IllegalArgumentException}. Inputs are compared with the codec
 * of the stored saga's version. An ID can be reused when its saga has finished and its retention period has expired.
 *
 * <p>{@code start}, {@code signal} and {@link SagaRun#cancel(String)} join this thread's open, writing transaction on the
 * database of the sagas: that of Spring or JTA, of a step, local work, {@code inbox.once} or {@code outbox.inTransaction},
 * or a joined two-phase body. They then take effect if, and only if, that transaction commits. If a statement fails there,
 * they throw a {@link io.coordkit.txn.TxnException}, and the transaction is rollback-only. Without such a transaction, they
 * commit at once. In a writing transaction on another SQL database, they throw an {@link IllegalStateException}, because
 * its rollback could not undo them. But in a step, a destination or {@code once}, which run again after a failure, they
 * commit at once.
 *
 * <p>The methods throw an {@link IllegalStateException} after {@link #close}, or for a definition that is not
 * registered. If they throw a {@link io.coordkit.BackendUnreachableException}, retry the call with the same arguments.
 */
public interface Sagas extends AutoCloseable {

    /**
     * Lets this process start and run sagas of these definitions, also those that are already open. Call this method
     * when the application starts.
     *
     * <p>Two definitions may have the same name and version if their steps differ. This repairs a deploy that has
     * changed the steps without a new version, and causes a warning. Each open saga keeps its own steps. A new saga gets
     * the definition that you pass to {@code start}.
     *
     * @return this object
     * @throws IllegalArgumentException if a definition has no steps, or another one has the same name, version and
     *     steps
     * @throws io.coordkit.ConfigurationException if a remote step needs a participant that is not configured, or if a
     *     service with another name runs the saga on the same tables; see {@code coordkit.sagas.other-services}. Also
     *     if a definition has a signal step or a sleep, and the table {@code coordkit_saga_wait} cannot be used
     */
    Sagas register(Saga<?>... definitions);

    /**
     * Stores a saga, and returns without waiting for its steps. They run on threads of Coordkit.
     *
     * @throws IllegalStateException inside a try, or inside an action that has a compensation, because the saga would
     *     go on after an abort. Only this form of the start is rejected there. The work of an XA participant may use it
     *     too, if the start joins that work
     */
    <I> SagaRun start(Saga<I> definition, String id, I input);

    /**
     * Stores a saga at once, and joins no transaction. The saga runs even if this thread's transaction is rolled back, or
     * if the step that calls this method is undone.
     */
    <I> SagaRun startIndependently(Saga<I> definition, String id, I input);

    /**
     * Stores a saga in the caller's transaction. The saga runs if, and only if, that transaction commits.
     *
     * <p>If a saga with this ID already exists, this call can lock its row. That saga then cannot continue until the
     * caller's transaction ends.
     *
     * @param transaction a connection to the database of the sagas, without auto-commit
     * @throws IllegalStateException if the connection has auto-commit, or leads to another database
     * @throws SQLException if a statement fails. Roll the transaction back then. Above {@code READ COMMITTED}, a
     *     simultaneous start with the same ID can cause a serialization failure
     */
    <I> SagaRun start(Connection transaction, Saga<I> definition, String id, I input) throws SQLException;

    /**
     * As {@link #start(Saga, String, Object)}, but demands a transaction. The saga runs if, and only if, that transaction
     * commits.
     *
     * @throws IllegalStateException if this thread has no such transaction on the database of the sagas
     * @throws io.coordkit.txn.TxnException if a statement fails. Roll the transaction back then
     */
    <I> SagaRun startInTransaction(Saga<I> definition, String id, I input);

    /**
     * Sends a signal to a saga. The saga's definition need not be registered. If the call
     * fails, retry it: if the first call did store the signal, the second one returns {@link SignalOutcome#REPEATED}. In
     * this thread's transaction, it works as {@link #signal(Connection, String, SagaSignal, Object)} does.
     *
     * @throws IllegalArgumentException if the saga has no step for this signal, if the value is larger than
     *     {@link SagaSignal#MAX_BYTES} or lacks its identity, or if the registered step cannot read the value. Nothing
     *     is stored then. If this process has not registered the definition, it cannot check the value. It then accepts
     *     an unreadable value, and the saga needs attention later
     * @throws IllegalStateException if the saga already has this signal with another value, and Coordkit cannot tell
     *     whether both mean the same event. This is so if an operator has typed the stored value, or if that value has
     *     another format in which no identity can be read. A person must then compare the two values
     */
    <V> SignalOutcome signal(String id, SagaSignal<V> signal, V value);

    /**
     * Sends a signal in the caller's transaction. The returned outcome is valid only if that transaction commits.
     *
     * <p>Keep the transaction short. The signal's timeout, the saga's compensations and other senders of the same
     * signal all wait until it ends. A step that is running does not wait.
     *
     * <p>On MySQL and MariaDB, Coordkit reads the saga on a second connection, so that it does not start your
     * transaction's snapshot. If the pool has no reserved connection, and stays exhausted for half a second, it locks
     * the saga's row instead. A running step then waits too.
     *
     * @param transaction a connection to the database of the sagas, without auto-commit
     * @throws IllegalArgumentException as {@link #signal(String, SagaSignal, Object)}
     * @throws IllegalStateException as that method. Also if the connection has auto-commit, or leads to another database
     * @throws SQLException if a statement fails. Roll the transaction back then. Above {@code READ COMMITTED}, another
     *     sender or the saga itself can cause a serialization failure
     */
    <V> SignalOutcome signal(Connection transaction, String id, SagaSignal<V> signal, V value) throws SQLException;

    /**
     * As {@link #signal(String, SagaSignal, Object)}, but demands a transaction.
     *
     * @throws IllegalStateException if this thread has no such transaction on the database of the sagas
     * @throws io.coordkit.txn.TxnException if a statement fails. Roll the transaction back then
     */
    <V> SignalOutcome signalInTransaction(String id, SagaSignal<V> signal, V value);

    /** Returns the saga with this ID; empty if none is stored. Its definition need not be registered. */
    Optional<SagaRun> find(String id);

    /** Returns the operations for operators. */
    SagaAdmin admin();

    /**
     * Stops running sagas, and leaves them to other processes or to the next startup. Waits up to 5 s for running
     * steps, which can still use this object. A local step that takes longer is rolled back. Idempotent.
     */
    @Override
    void close();
}
