package io.coordkit.outbox.internal;

import java.sql.Connection;
import java.sql.SQLException;
import java.util.Optional;
import javax.sql.DataSource;

/**
 * The transactions that a framework, such as Spring, binds to threads. Found through {@link java.util.ServiceLoader}.
 * Thread-safe.
 */
public interface FrameworkTransactions {

    /**
     * Returns the connection of this thread's transaction on the data source. The caller does not close it. Empty if
     * there is no such transaction, or if it has already ended.
     */
    Optional<Connection> connection(DataSource source) throws SQLException;

    /**
     * Runs the action after this thread's transaction has committed. Does nothing if there is no transaction. The action
     * only saves time, so it may be lost, or run after the commit of another transaction. It does not block or throw.
     */
    void afterCommit(Runnable action);

    /**
     * Refuses the connection of this thread's transaction after its commit or rollback. Listeners can still use that
     * connection, but nothing commits their writes.
     *
     * @throws IllegalStateException if the connection is such a one
     */
    void requireNotEnded(DataSource source, Connection connection);

    /** Prevents the commit of this thread's transaction on the data source, if the connection belongs to it. */
    void markRollbackOnly(DataSource source, Connection connection);
}
