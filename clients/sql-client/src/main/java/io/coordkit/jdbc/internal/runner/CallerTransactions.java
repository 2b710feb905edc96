package io.coordkit.jdbc.internal.runner;

import io.coordkit.internal.WorkGate;
import io.coordkit.internal.framework.ApplicationFramework;
import io.coordkit.internal.framework.Frameworks;
import io.coordkit.internal.framework.JoiningSource;
import io.coordkit.internal.framework.ThreadTransaction;
import io.coordkit.internal.framework.TransactionScope;
import io.coordkit.internal.sql.Dialect;
import io.coordkit.internal.sql.SqlFailureKind;
import io.coordkit.internal.sql.Statements;
import io.coordkit.sql.JdbcUrl;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.Optional;
import javax.sql.DataSource;

/**
 * Adds a message, a saga or the ID of an inbox to a transaction that is already open. After a failure, that transaction
 * is rollback-only, if Coordkit or the framework has begun it. Otherwise half of the work would commit after a checked
 * exception, or after one that the caller catches. Thread-safe.
 */
public final class CallerTransactions {
    private final UserCodeRunner runner;
    private final ApplicationFramework framework;
    private final DataSource source;
    private final Dialect dialect;

    public CallerTransactions(UserCodeRunner runner, Dialect dialect) {
        this.runner = runner;
        this.source = runner.client.source();
        this.framework = Frameworks.of(source);
        this.dialect = dialect;
    }

    /** Statements of Coordkit. */
    @FunctionalInterface
    public interface Write<T> {
        T run(Statements sql) throws SQLException;
    }

    /**
     * Returns the connection of this thread's transaction on the data source.
     *
     * @throws IllegalStateException if that transaction is read-only
     */
    public Optional<Connection> current() {
        Optional<ThreadTransaction> transaction = ThreadTransaction.on(source);
        if (transaction.filter(ThreadTransaction::isReadOnly).isPresent()) {
            // Some databases would accept Coordkit's row, while Hibernate drops the application's changes.
            throw new IllegalStateException(
                    "A message, a saga, a signal, a cancellation or the id of an inbox cannot be stored, because the"
                            + " current transaction is read-only. Remove readOnly from the @Transactional that begins it");
        }
        return transaction.flatMap(open -> open.connection(source));
    }

    /** As {@link #current}, but empty for a read-only transaction. */
    public Optional<Connection> writing() {
        return ThreadTransaction.on(source).filter(open -> !open.isReadOnly()).flatMap(open -> open.connection(source));
    }

    /** Whether this thread runs the listeners of its ended transaction on the data source. */
    public boolean hasEnded() {
        return framework.hasEnded(source);
    }

    /**
     * Returns the connection that this thread's ended transaction still holds; see {@link ApplicationFramework#takeEnded}.
     * Commits what listeners have written there, as the return to auto-commit would.
     */
    public Optional<Connection> takeEnded() throws SQLException {
        Optional<Connection> ended = framework
                .takeEnded(source)
                .map(held -> LocalTransaction.of(held)
                        .map(local -> local.sql().connection())
                        .orElse(held));
        if (ended.isPresent() && !ended.get().getAutoCommit()) {
            ended.get().commit();
        }
        return ended;
    }

    /**
     * Stores work that Coordkit does after the commit.
     *
     * @param call names the call at the beginning of messages
     * @throws IllegalStateException if the connection has no open transaction, or leads to another database
     */
    public <T> T store(Connection connection, String call, Write<T> write) throws SQLException {
        Optional<LocalTransaction> owner = requireOpen(connection, call);
        return orRollbackOnly(connection, call, owner, () -> {
            if (!runner.client.sameDatabase().isReachedBy(connection)) {
                throw new IllegalStateException(call + " is refused, because this transaction is in "
                        + JdbcUrl.place(String.valueOf(connection.getMetaData().getURL()))
                        + ". Coordkit reads another database, and would never find the row. If the"
                        + " data source routes by tenant, open an outbox or sagas for each tenant's"
                        + " database, and pass them the connection");
            }
            return write.run(new Statements(connection, dialect));
        });
    }

    /**
     * Runs work with the application's code, and checks that the transaction has survived it.
     *
     * @throws IllegalStateException if the connection has no open transaction
     */
    public <T> T join(Connection connection, String call, UserCodeRunner.Work<T> work) throws SQLException {
        TransactionScope scope = TransactionScope.ofRetriedCode();
        try {
            return lend(connection, call, work);
        } finally {
            scope.end();
        }
    }

    /** As {@link #join}, for code that Coordkit does not run again. */
    public <T> T lend(Connection connection, String call, UserCodeRunner.Work<T> work) throws SQLException {
        Optional<LocalTransaction> owner = requireOpen(connection, call);
        return orRollbackOnly(connection, call, owner, () -> {
            if (owner.isPresent()) {
                return work.run(owner.get());
            }
            LocalTransaction local = new LocalTransaction(new Statements(connection, dialect), call);
            T result = work.run(local);
            local.beforeCommit();
            return result;
        });
    }

    private Optional<LocalTransaction> requireOpen(Connection connection, String call) throws SQLException {
        Optional<LocalTransaction> owner = LocalTransaction.of(connection);
        framework.requireNotEnded(
                source, owner.map(local -> local.sql().connection()).orElse(connection));
        if (owner.filter(local -> local.end().isOver()).isPresent()) {
            throw new IllegalStateException(ApplicationFramework.ENDED);
        }
        if (connection.getAutoCommit()) {
            throw new IllegalStateException(
                    call + " needs a transaction, but the connection is in auto-commit mode. Call"
                            + " setAutoCommit(false) first");
        }
        return owner;
    }

    private <T> T orRollbackOnly(
            Connection connection, String call, Optional<LocalTransaction> owner, Statements.Call<T> work)
            throws SQLException {
        int savepoint =
                owner.map(local -> local.blocker().failedCalls.lastSavepoint()).orElse(0);
        try {
            WorkGate.requireNotExpired();
            if (owner.isPresent()) {
                owner.get().blocker().allowImplicitCommits(false);
            }
            return namingRemedy(call, work);
        } catch (Exception | Error e) { // Kotlin and Lombok also throw undeclared exceptions
            if (owner.isPresent()) {
                owner.get().blocker().failedCalls.add(savepoint, e);
            } else {
                markRollbackOnly(connection, e);
            }
            throw e;
        }
    }

    private <T> T namingRemedy(String call, Statements.Call<T> work) throws SQLException {
        try {
            return work.run();
        } catch (SQLException e) {
            if (SqlFailureKind.of(e) != SqlFailureKind.NEWER_TABLE) {
                throw dialect.asStandardConflict(call, e);
            }
            throw new SQLException(
                    e.getMessage() + ". A table was created after this transaction began, probably by the first use of"
                            + " the outbox, an inbox or sagas. Roll the transaction back, and run it again. To avoid"
                            + " this on a new database, call kit.outbox() or kit.sagas() at the start, or create the"
                            + " tables beforehand",
                    e.getSQLState(),
                    e.getErrorCode(),
                    e);
        }
    }

    private void markRollbackOnly(Connection connection, Throwable failure) {
        try {
            JoiningSource.transactionOf(connection)
                    .<ThreadTransaction>map(own -> own)
                    .or(() -> ThreadTransaction.on(source).filter(open -> open.owns(connection)))
                    .ifPresent(open -> open.fail(failure));
        } catch (RuntimeException alsoFailed) {
            failure.addSuppressed(alsoFailed);
        }
    }

    /** Runs the action after the commit of the connection's transaction, if Coordkit can see that commit. */
    public void afterCommit(Connection connection, Runnable action) {
        LocalTransaction.of(connection)
                .filter(LocalTransaction::seesAllStatements)
                .ifPresentOrElse(
                        local -> local.end().atCommit.add(action),
                        () -> ThreadTransaction.current().ifPresent(open -> open.afterCommit(action)));
    }
}
