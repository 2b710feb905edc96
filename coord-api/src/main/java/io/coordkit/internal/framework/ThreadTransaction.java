package io.coordkit.internal.framework;

import java.sql.Connection;
import java.util.Optional;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;

/**
 * The transaction of a thread, whoever has begun it: Spring, JTA, or Coordkit for a step or a two-phase body. Whatever
 * must end with that transaction asks this object: locks, TCC, messages and sagas. Two objects for one transaction are
 * equal. Only for that thread, while the transaction is open.
 */
public interface ThreadTransaction {

    /**
     * Returns the transaction that this thread's code is in. A step or a body comes before a transaction of the
     * framework, because it ends later than any that its code begins.
     */
    static Optional<ThreadTransaction> current() {
        return TransactionScope.innermost().or(Frameworks::transaction);
    }

    /** Returns the {@link #current} transaction, unless it is read-only. */
    static Optional<ThreadTransaction> writing() {
        return current().filter(transaction -> !transaction.isReadOnly());
    }

    /** Returns the transaction that this thread has on the data source. One on another database may run inside it. */
    static Optional<ThreadTransaction> on(DataSource source) {
        return Frameworks.of(source).transactionOn(source).or(() -> TransactionScope.on(source));
    }

    boolean isReadOnly();

    /** Returns its connection, if the data source takes part in it. The caller does not close that connection. */
    Optional<Connection> connection(DataSource source);

    /** Returns its connection, if it can have only one. Any data source may have lent it. */
    default Optional<Connection> onlyConnection() {
        return Optional.empty();
    }

    /** Whether the connection may belong to this transaction. */
    boolean owns(Connection connection);

    /** Makes the commit fail, because a write of Coordkit is incomplete. A rollback to an earlier savepoint undoes this. */
    void fail(Throwable cause);

    /**
     * As {@link #fail}, if the caller knows the reason from a result. So a {@code @Transactional} method may still return.
     *
     * @param reason a sentence without its full stop
     */
    void rollBack(String reason, @Nullable Throwable cause);

    /** Returns why it can only roll back. May be empty for other reasons than that of {@link #rollBack}. */
    Optional<String> pendingRollback();

    /** Runs a check before the commit. If it throws, the transaction is rolled back. */
    void beforeCommit(Runnable check);

    /**
     * Runs the action after the commit. The action only saves time, so it may be lost, or run after the commit of
     * another transaction. It does not block or throw.
     */
    void afterCommit(Runnable action);

    /**
     * Runs the action after the commit or rollback, and if possible before the application's listeners. It does not throw.
     * If the transaction has already been rolled back, for example after a timeout, the action runs at once.
     */
    void afterEnd(Runnable action);

    /** As {@link #afterEnd}, but after all those actions. This is the time to release a lock. */
    void atLast(Runnable release);
}
