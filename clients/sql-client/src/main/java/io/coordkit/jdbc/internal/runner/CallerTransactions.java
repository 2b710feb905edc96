package io.coordkit.jdbc.internal.runner;

import io.coordkit.internal.WorkGate;
import io.coordkit.internal.framework.ApplicationFramework;
import io.coordkit.internal.framework.JoinScope;
import io.coordkit.internal.framework.JoiningSource;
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
        this.framework = runner.framework;
        this.source = runner.client.source();
        this.dialect = dialect;
    }

    /** Statements of Coordkit. */
    @FunctionalInterface
    public interface Write<T> {
        T run(Statements sql) throws SQLException;
    }

    /** Returns the connection of this thread's transaction: one of the runner or the framework, or a two-phase body. */
    public Optional<Connection> current() {
        return UnmanagedTransactions.of(runner)
                .map(LocalTransaction::connection)
                .or(() -> framework.connection(source))
                .or(() -> joiningInBody().flatMap(JoiningSource::connectionOfBody));
    }

    /** A joining source and its pool are one database. A router is asked for its target only in a body. */
    private Optional<JoiningSource> joiningInBody() {
        if (JoinScope.bodies().findAny().isEmpty()) {
            return Optional.empty();
        }
        return JoiningSource.behind(source)
                .or(() -> JoiningSources.all()
                        .filter(joining -> joining.pool().equals(source)
                                && JoinScope.joinedBy(joining).isPresent())
                        .findAny());
    }

    /** Rejects a call that commits on its own, if the data source joins a two-phase body on this thread. */
    public void requireNoJoinedBody(String call, String remedy) {
        Optional<JoinScope.Transaction> body =
                joiningInBody().flatMap(JoinScope::joinedBy).filter(JoinScope.Transaction::isBody);
        if (body.isPresent()) {
            throw new IllegalStateException(
                    call + " would commit on its own, although its data source joins transaction '"
                            + body.get().name() + "'. " + remedy + ", to join that transaction");
        }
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
            JoiningSource.handleBehind(connection).ifPresent(handle -> handle.abort(failure));
            framework.markRollbackOnly(source, connection);
        } catch (RuntimeException alsoFailed) {
            failure.addSuppressed(alsoFailed);
        }
    }

    /** Runs the action after the commit of the connection's transaction, if Coordkit can see that commit. */
    public void afterCommit(Connection connection, Runnable action) {
        LocalTransaction.of(connection)
                .filter(LocalTransaction::seesAllStatements)
                .ifPresentOrElse(local -> local.end().atCommit.add(action), () -> framework.afterCommit(action));
    }
}
