package io.coordkit.jdbc.internal.pool;

import io.coordkit.ConfigurationException;
import io.coordkit.internal.sql.SqlFailureKind;
import io.coordkit.internal.sql.Statements;
import java.sql.Connection;
import java.sql.SQLException;
import javax.sql.DataSource;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Borrows the connection of this thread's JTA transaction, and rejects a pool that has no such thing. Thread-safe. */
public final class EnlistingPool {
    private static final Logger log = LoggerFactory.getLogger(EnlistingPool.class);

    private final DataSource pool;
    private volatile boolean isChecked;

    public EnlistingPool(DataSource pool) {
        this.pool = pool;
    }

    /** Whether {@link #borrow} has accepted the pool. */
    public boolean isChecked() {
        return isChecked;
    }

    /** The caller closes the connection, which does not end its transaction. */
    public Connection borrow() throws SQLException {
        Connection connection = fromPool();
        try {
            if (!isChecked) {
                requireShared(connection);
                isChecked = true;
            }
            return connection;
        } catch (SQLException | RuntimeException e) {
            close(connection);
            throw e;
        }
    }

    private Connection fromPool() throws NoConnectionException {
        try {
            return pool.getConnection();
        } catch (SQLException | RuntimeException e) { // pools throw both
            throw NoConnectionException.of(pool, e);
        }
    }

    /** Only the same database transaction knows a savepoint. An ordinary pool would silently drop all writes. */
    private void requireShared(Connection first) throws SQLException {
        if (first.getAutoCommit()) {
            throw notEnlisting();
        }
        Statements.on(first).execute("SAVEPOINT coordkit_jta");
        try (Connection second = fromPool()) {
            try {
                Statements.on(second).execute("ROLLBACK TO SAVEPOINT coordkit_jta");
            } catch (SQLException e) {
                if (SqlFailureKind.of(e) == SqlFailureKind.LOST_CONNECTION) {
                    throw e;
                }
                throw notEnlisting();
            }
        }
        Statements.on(first).execute("RELEASE SAVEPOINT coordkit_jta");
    }

    private static ConfigurationException notEnlisting() {
        return new ConfigurationException(
                "The pool of Jta.dataSource does not lend the connection of the open JTA transaction, so Coordkit"
                        + " cannot be sure that its row and your writes commit together. Pass a pool that takes part in"
                        + " the transactions of this manager as soon as it lends a connection, such as Agroal. The pool"
                        + " of Atomikos does that later, and is not supported");
    }

    public static void close(Connection connection) {
        try {
            connection.close();
        } catch (SQLException | RuntimeException e) { // pools throw both
            log.debug("The connection of a JTA transaction could not be closed", e);
        }
    }
}
