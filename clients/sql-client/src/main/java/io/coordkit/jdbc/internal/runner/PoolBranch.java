package io.coordkit.jdbc.internal.runner;

import io.coordkit.internal.framework.Branches;
import io.coordkit.internal.framework.JoiningSource;
import io.coordkit.internal.framework.TransactionConnections;
import io.coordkit.internal.snapshot.SnapshotWatch;
import io.coordkit.internal.sql.SqlFailureKind;
import io.coordkit.txn.OutcomeUnknownException;
import io.coordkit.txn.TxnException;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.SQLFeatureNotSupportedException;
import java.util.concurrent.atomic.AtomicBoolean;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** An ordinary local transaction on the pool of one joining source. For one thread at a time. */
public final class PoolBranch implements Branches {
    private static final Logger log = LoggerFactory.getLogger(PoolBranch.class);

    private final TransactionConnections connections;
    private final boolean isReadOnly;
    private String database = "";
    private @Nullable Connection connection;
    private @Nullable Integer usualIsolation;
    private boolean hadAutoCommit;

    public PoolBranch(TransactionConnections connections, boolean isReadOnly) {
        this.connections = connections;
        this.isReadOnly = isReadOnly;
    }

    @Override
    public Connection connection(JoiningSource source) throws SQLException {
        if (connection == null) {
            database = source.database();
            connection = begin(source.pool());
            connections.add(connection);
        } else if (!database.equals(source.database())) {
            throw new SQLFeatureNotSupportedException(
                    "This transaction has used database '" + database + "', and cannot also use '" + source.database()
                            + "'. That needs a running coordinator of two-phase commit, and both databases declared"
                            + " below coordkit.two-phase.databases",
                    CommitBlocker.NOT_SUPPORTED);
        }
        return connection;
    }

    private Connection begin(DataSource pool) throws SQLException {
        Connection borrowed = SnapshotWatch.ofApplication(() -> isReadOnly, new AtomicBoolean())
                .on(pool.getConnection());
        try {
            if (isReadOnly) {
                borrowed.setReadOnly(true);
            }
            if (connections.isolation() != TransactionConnections.DEFAULT_ISOLATION) {
                usualIsolation = borrowed.getTransactionIsolation();
                borrowed.setTransactionIsolation(connections.isolation());
            }
            hadAutoCommit = borrowed.getAutoCommit();
            borrowed.setAutoCommit(false);
            return borrowed;
        } catch (SQLException | RuntimeException e) {
            giveBack(borrowed);
            throw e;
        }
    }

    @Override
    public void commit() {
        if (connection != null) {
            try {
                connection.commit();
            } catch (SQLException e) {
                rollback();
                throw SqlFailureKind.of(e) == SqlFailureKind.LOST_CONNECTION
                        ? new OutcomeUnknownException(database, e)
                        : new TxnException("Database '" + database + "' did not commit: " + e.getMessage(), e);
            }
            giveBack(connection);
        }
    }

    @Override
    public void rollback() {
        if (connection != null) {
            try {
                connection.rollback();
            } catch (SQLException e) {
                log.debug("A transaction of database '{}' could not be rolled back", database, e);
                hadAutoCommit = false; // switching it on would commit
            }
            giveBack(connection);
        }
    }

    private void giveBack(Connection ended) {
        try (ended) {
            if (hadAutoCommit) {
                ended.setAutoCommit(true);
            }
            if (usualIsolation != null) {
                ended.setTransactionIsolation(usualIsolation);
            }
            if (isReadOnly) {
                ended.setReadOnly(false);
            }
        } catch (SQLException e) {
            log.debug("A connection of database '{}' could not be reset", database, e);
        }
    }
}
