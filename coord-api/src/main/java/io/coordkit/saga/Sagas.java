package io.coordkit.saga;

import java.sql.Connection;
import java.sql.SQLException;
import java.util.Optional;

/**
 * Starts and runs sagas. All processes on one database share the work: if one dies, another one continues its sagas.
 * The module {@code txn-saga} implements this interface, and {@code docs/guides/sagas.md} describes it. Thread-safe.
 *
 * <p>A saga's id has 1 to 64 printable ASCII characters without spaces. A start with the id of a stored saga starts
 * nothing, and returns that saga. If its name or its input differs, the start throws an
 * {@link IllegalArgumentException}. Inputs are compared with the codec of the stored saga's version. An id becomes free
 * when the retention of its finished saga is over.
 *
 * <p>The methods throw an {@link IllegalStateException} after {@link #close}, or for a definition that is not
 * registered. If they throw a {@link io.coordkit.BackendUnreachableException}, repeat the call with the same arguments.
 */
public interface Sagas extends AutoCloseable {

    /**
     * Lets this process start and run sagas of these definitions, also those that are already open. Call this method
     * when the application starts.
     *
     * @return this object
     * @throws IllegalArgumentException if a definition has no steps, or another one has the same name and version
     * @throws io.coordkit.ConfigurationException if a remote step needs a participant that is not configured, or if a
     *     service with another name runs the saga on the same tables; see {@code coordkit.sagas.other-services}. Also if a
     *     step waits, and the table {@code coordkit_saga_wait} cannot be used
     */
    Sagas register(Saga<?>... definitions);

    /** Stores a saga, and returns without waiting for its steps. They run on threads of Coordkit. */
    <I> SagaRun start(Saga<I> definition, String id, I input);

    /**
     * Stores a saga in the caller's transaction. The saga runs if, and only if, that transaction commits.
     *
     * <p>A duplicate start can lock the first saga's row. That saga then waits until the caller's transaction ends.
     *
     * @param transaction a connection to the database of the sagas, without auto-commit
     * @throws IllegalStateException if the connection has auto-commit, or leads to another database
     * @throws SQLException if a statement fails. Roll the transaction back then. Above {@code READ COMMITTED}, a
     *     simultaneous start with the same id can cause a serialization failure
     */
    <I> SagaRun start(Connection transaction, Saga<I> definition, String id, I input) throws SQLException;

    /**
     * Stores a saga in the framework's current transaction, such as that of Spring's {@code @Transactional}. The saga
     * runs if, and only if, that transaction commits.
     *
     * @throws IllegalStateException if this thread has no such transaction on the database of the sagas
     * @throws io.coordkit.txn.TxnException if a statement fails. Roll the transaction back then
     */
    <I> SagaRun startInTransaction(Saga<I> definition, String id, I input);

    /**
     * Sends a signal to a saga, and commits it at once. The saga's definition need not be registered. If the call fails,
     * repeat it: a signal that was stored is then {@link SignalOutcome#REPEATED}.
     *
     * @throws IllegalArgumentException if the saga has no step for this signal, if the value is larger than {@link
     *     SagaSignal#MAX_BYTES}, or if the registered step cannot read the value. Nothing is stored then. Without the
     *     definition, an unreadable value is accepted, and its saga needs attention
     * @throws IllegalStateException if the saga holds an unequal value for this signal that an operator has typed, or
     *     that has another format. The signal may still be a repeat, so a person must compare the two
     */
    default <V> SignalOutcome signal(String id, SagaSignal<V> signal, V value) {
        throw new UnsupportedOperationException("These sagas have no signals");
    }

    /**
     * Sends a signal in the caller's transaction. The outcome holds if, and only if, that transaction commits. Until it
     * ends, the timeout, the compensations and other senders of this signal wait. A running step does not.
     *
     * @param transaction a connection to the database of the sagas, without auto-commit
     * @throws IllegalArgumentException as {@link #signal(String, SagaSignal, Object)}
     * @throws IllegalStateException as that method. Also if the connection has auto-commit, or leads to another database
     * @throws SQLException if a statement fails. Roll the transaction back then. Above {@code READ COMMITTED}, another
     *     sender or the saga itself can cause a serialization failure
     */
    default <V> SignalOutcome signal(Connection transaction, String id, SagaSignal<V> signal, V value)
            throws SQLException {
        throw new UnsupportedOperationException("These sagas have no signals");
    }

    /**
     * Sends a signal in the framework's current transaction, such as that of Spring's {@code @Transactional}. Otherwise
     * it is like {@link #signal(Connection, String, SagaSignal, Object)}.
     *
     * @throws IllegalStateException if this thread has no such transaction on the database of the sagas
     * @throws io.coordkit.txn.TxnException if a statement fails. Roll the transaction back then
     */
    default <V> SignalOutcome signalInTransaction(String id, SagaSignal<V> signal, V value) {
        throw new UnsupportedOperationException("These sagas have no signals");
    }

    /** Returns the saga with this id; empty if none is stored. Its definition need not be registered. */
    Optional<SagaRun> find(String id);

    /** Returns the operations for operators. */
    SagaAdmin admin();

    /**
     * Stops running sagas, and leaves them to other processes or to the next start. Waits up to 5 s for running steps,
     * which can still use this object. A local step that takes longer is rolled back. Idempotent.
     */
    @Override
    void close();
}
