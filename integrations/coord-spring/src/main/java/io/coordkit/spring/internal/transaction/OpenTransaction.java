package io.coordkit.spring.internal.transaction;

import io.coordkit.internal.framework.ApplicationFramework;
import java.sql.Connection;
import java.util.Optional;
import javax.sql.DataSource;
import org.springframework.core.Ordered;
import org.springframework.jdbc.datasource.ConnectionHolder;
import org.springframework.jdbc.datasource.DataSourceUtils;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/**
 * Marks a connection of this thread from the beginning of its transaction to the commit or rollback. Spring also binds
 * connections that will not commit: while the listeners of an ended transaction run, and if {@code JdbcTemplate} is used
 * in a transaction on another data source. Needs {@code spring-jdbc}.
 */
record OpenTransaction(ConnectionHolder holder) implements TransactionSynchronization {

    /** Call this when a transaction has begun on the connection. */
    static void mark(ConnectionHolder holder, boolean isReadOnly) {
        if (TransactionSynchronizationManager.isSynchronizationActive()) {
            OpenTransaction open = new OpenTransaction(holder);
            TransactionSynchronizationManager.unbindResourceIfPossible(open); // a manager may be watched twice
            TransactionSynchronizationManager.bindResource(open, isReadOnly);
            TransactionSynchronizationManager.registerSynchronization(open);
        }
    }

    /** Returns the connection of this thread's open transaction on the data source. */
    static Optional<Connection> connection(DataSource source) {
        if (!(TransactionSynchronizationManager.getResource(keyOf(source)) instanceof ConnectionHolder holder)) {
            return Optional.empty();
        }
        Object isReadOnly = TransactionSynchronizationManager.getResource(new OpenTransaction(holder));
        if (Boolean.TRUE.equals(isReadOnly)) {
            // Some databases would accept Coordkit's row, while Hibernate drops the application's changes.
            throw new IllegalStateException(
                    "A message, a saga, a signal, a cancellation or the id of an inbox cannot be stored, because the"
                            + " current transaction is read-only. Remove readOnly from the @Transactional that begins it");
        }
        return isReadOnly != null || holder instanceof ThreadBoundConnection
                ? Optional.of(holder.getConnection())
                : Optional.empty();
    }

    /** Prevents the commit of this thread's open transaction on the data source, if the connection belongs to it. */
    static void markRollbackOnly(DataSource source, Connection connection) {
        if (TransactionSynchronizationManager.getResource(keyOf(source)) instanceof ConnectionHolder holder
                && TransactionSynchronizationManager.hasResource(new OpenTransaction(holder))
                && holds(holder, connection)) {
            holder.setRollbackOnly();
            register(new Veto(holder));
        }
    }

    /** The transaction may be on a joining source for this pool, or on the pool of this joining source. */
    private static DataSource keyOf(DataSource source) {
        DataSource key = DataSourceKeys.of(source);
        if (isOpenOn(key)) {
            return key;
        }
        return TransactionSynchronizationManager.getResourceMap().keySet().stream()
                .filter(bound -> bound instanceof DataSource other && DataSourceKeys.areTwins(key, other))
                .map(DataSource.class::cast)
                .filter(twin -> isOpenOn(twin) || BoundResources.peek(key) == null)
                .findFirst()
                .orElse(key);
    }

    private static boolean isOpenOn(DataSource key) {
        return BoundResources.peek(key) instanceof ConnectionHolder holder
                && (holder instanceof ThreadBoundConnection
                        || TransactionSynchronizationManager.hasResource(new OpenTransaction(holder)));
    }

    private static boolean holds(ConnectionHolder holder, Connection connection) {
        return DataSourceUtils.getTargetConnection(holder.getConnection())
                .equals(DataSourceUtils.getTargetConnection(connection));
    }

    /** The mark while the listeners of an ended transaction run. A manager that is no bean leaves no mark at all. */
    private record Ended(ConnectionHolder holder) {}

    static void requireNotEnded(DataSource source, Connection connection) {
        if (TransactionSynchronizationManager.getResource(keyOf(source)) instanceof ConnectionHolder holder
                && TransactionSynchronizationManager.hasResource(new Ended(holder))
                && holds(holder, connection)) {
            throw new IllegalStateException(ApplicationFramework.ENDED);
        }
    }

    /** Call this when the listeners of the connection's transaction have run. */
    static void unmark(ConnectionHolder holder) {
        TransactionSynchronizationManager.unbindResourceIfPossible(new Ended(holder));
    }

    /** The manager of JPA ignores the mark of a connection. A rollback to a savepoint removes that mark. */
    private record Veto(ConnectionHolder holder) implements TransactionSynchronization {
        @Override
        public void beforeCommit(boolean readOnly) {
            if (holder.isRollbackOnly()) { // after a TransactionException, Spring would not roll back
                throw new IllegalStateException("The transaction is rollback-only, because a call of Coordkit has"
                        + " failed in it. Let that exception pass, and set rollbackFor of @Transactional");
            }
        }
    }

    /** Runs the action after the commit of this thread's transaction, if there is one. */
    static void afterCommit(Runnable action) {
        register(new AfterCommit(action));
    }

    private static void register(TransactionSynchronization callback) {
        if (TransactionSynchronizationManager.isSynchronizationActive()) {
            TransactionSynchronizationManager.registerSynchronization(callback);
        }
    }

    /** Runs before the application's callbacks, which may take long or fail. */
    private record AfterCommit(Runnable action) implements TransactionSynchronization {
        @Override
        public int getOrder() {
            return Ordered.HIGHEST_PRECEDENCE;
        }

        @Override
        public void afterCommit() {
            action.run();
        }
    }

    @Override
    public int getOrder() {
        return Ordered.HIGHEST_PRECEDENCE;
    }

    @Override
    public void afterCommit() {
        afterCompletion(STATUS_COMMITTED);
    }

    @Override
    public void afterCompletion(int status) {
        // After an unknown outcome, Spring may not call the listener that removes the new mark.
        if (TransactionSynchronizationManager.unbindResourceIfPossible(this) != null && status != STATUS_UNKNOWN) {
            TransactionSynchronizationManager.bindResource(new Ended(holder), true);
        }
    }
}
