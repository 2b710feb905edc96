package io.coordkit.jdbc.internal.search;

import io.coordkit.internal.sql.Dialect;
import io.coordkit.internal.sql.SqlFailureKind;
import io.coordkit.jdbc.internal.SqlExecutor;
import io.coordkit.jdbc.internal.SqlSession;
import io.coordkit.jdbc.internal.pool.ConnectionUnwrapper;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Savepoint;
import org.slf4j.LoggerFactory;

/**
 * A transaction that a wrapper of the pool manages itself, as for {@code @DSTransactional}. The wrapper lends its
 * connection to all code on that thread, and ignores or rejects the calls that would end the transaction. Stateless.
 */
public final class WrapperTransaction {
    private WrapperTransaction() {}

    /** Whether a connection without auto-commit belongs to such a transaction. Any other transaction on it is ended. */
    static boolean holds(Connection connection) throws SQLException {
        try {
            Dialect.of(connection).endAbandonedTransaction(connection);
            connection.setAutoCommit(true);
            boolean isIgnored = !connection.getAutoCommit();
            connection.setAutoCommit(false);
            return isIgnored;
        } catch (SQLException e) {
            if (SqlFailureKind.of(e) == SqlFailureKind.LOST_CONNECTION) {
                throw e;
            }
            return true;
        }
    }

    /** Runs work that may join such a transaction. The wrapper would ignore its rollback, and later commit half of it. */
    static <T> T undoIfItFails(SqlSession session, SqlExecutor.Work<T> work) throws SQLException {
        Connection connection = session.connection();
        if (connection.getAutoCommit() || !holds(connection)) {
            return work.run(session);
        }
        Savepoint start = connection.setSavepoint();
        try {
            return work.run(session);
        } catch (SQLException | RuntimeException | Error e) {
            try {
                connection.rollback(start);
            } catch (SQLException gone) { // after a deadlock on MySQL, the caller's earlier writes are lost too
                e.addSuppressed(gone);
                ConnectionUnwrapper.abort(connection);
            }
            throw e;
        }
    }

    /**
     * Call this after a transaction manager has rolled back. If the wrapper has ignored that, the connection is ended, so
     * that the wrapper cannot commit half of the work. A savepoint would cost every call a round trip.
     */
    public static void enforceRollback(Connection connection) {
        try {
            if (!connection.isClosed() && !connection.getAutoCommit() && holds(connection)) {
                ConnectionUnwrapper.abort(connection);
                LoggerFactory.getLogger(WrapperTransaction.class)
                        .warn(
                                "The data source has ignored the rollback of once or inTransaction, because it has a"
                                        + " transaction of its own, as with @DSTransactional. Its connection is closed, so that"
                                        + " nothing of that transaction commits. Let the exception pass, and repeat the transaction");
            }
        } catch (SQLException lost) {
            ConnectionUnwrapper.abort(connection);
        }
    }
}
