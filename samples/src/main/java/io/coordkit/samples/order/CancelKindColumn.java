package io.coordkit.samples.order;

import io.coordkit.samples.service.StartupException;
import io.coordkit.samples.service.Tables;
import io.coordkit.sql.DatabaseKind;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import javax.sql.DataSource;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Adds the column {@code cancel_kind} to a table {@code orders} of release 1. */
final class CancelKindColumn {
    private static final Logger log = LoggerFactory.getLogger(CancelKindColumn.class);

    /** The name of the old table on H2 while its rows are copied. */
    private static final String OLD = "orders_before_cancel_kind";

    /** The columns of release 1. */
    private static final String RELEASED = "order_no, order_id, gid, customer, state, reason, amount_cents";

    /** The beginning of the SQL states for a table or column that does not exist. */
    private static final String UNKNOWN_NAME = "42S";

    private CancelKindColumn() {}

    /**
     * Adds the column if it is missing.
     *
     * @return whether the table has the column. It cannot be added while unfinished transactions use the table, or if
     *     the account may not change the table. The next start tries again
     * @throws StartupException if the table cannot be read or copied; no order is lost
     */
    static boolean ensure(DataSource database) {
        try (Connection connection = database.getConnection();
                Statement statement = connection.createStatement()) {
            if (DatabaseKind.of(connection) == DatabaseKind.H2) {
                return copyOnH2(connection, statement);
            }
            return exists(statement, "orders", "cancel_kind") || alterOnMySql(statement);
        } catch (SQLException e) {
            throw new StartupException("table orders cannot get the column cancel_kind: " + e.getMessage(), e);
        }
    }

    /**
     * Adds the column without a copy of the table. The statement waits for transactions that use the table, for at most
     * 3 s. Meanwhile, other statements on the table wait too.
     */
    private static boolean alterOnMySql(Statement statement) throws SQLException {
        statement.execute("SET @before = @@SESSION.lock_wait_timeout, SESSION lock_wait_timeout = 3");
        try {
            statement.execute("ALTER TABLE orders ADD COLUMN cancel_kind VARCHAR(24), ALGORITHM = INSTANT");
            return true;
        } catch (SQLException e) {
            if (exists(statement, "orders", "cancel_kind")) { // added by another service at the same time
                return true;
            }
            warn(String.valueOf(e.getMessage()));
            return false;
        } finally {
            statement.execute("SET SESSION lock_wait_timeout = @before");
        }
    }

    /**
     * Copies the rows to a new table. H2's own {@code ALTER TABLE} does so too, but after a crash at the wrong moment
     * there would be no table {@code orders}. Here the old table exists until the copy is complete, and the next start
     * retries an interrupted copy.
     */
    private static boolean copyOnH2(Connection connection, Statement statement) throws SQLException {
        if (!exists(statement, "orders", "cancel_kind")) {
            if (hasPrepared(statement)) {
                warn("the database has prepared transactions");
                return false;
            }
            statement.execute("ALTER TABLE orders RENAME TO " + OLD);
        } else if (!exists(statement, OLD, "order_no")) {
            return true;
        }
        statement.execute("DROP TABLE IF EXISTS orders");
        statement.execute("DROP INDEX IF EXISTS orders_by_state");
        Tables.create(connection, CancelKindColumn.class, "orders");
        statement.execute("INSERT INTO orders (" + RELEASED + ") SELECT " + RELEASED + " FROM " + OLD);
        statement.execute("DROP TABLE " + OLD);
        return true;
    }

    /** Whether a two-phase commit is unfinished. Its changes would be missing in a copy. */
    private static boolean hasPrepared(Statement statement) throws SQLException {
        try (ResultSet rows = statement.executeQuery("SELECT * FROM information_schema.in_doubt")) {
            return rows.next();
        }
    }

    private static boolean exists(Statement statement, String table, String column) throws SQLException {
        try (ResultSet rows = statement.executeQuery("SELECT " + column + " FROM " + table + " WHERE 1 = 0")) {
            return rows.getMetaData().getColumnCount() > 0;
        } catch (SQLException e) {
            if (String.valueOf(e.getSQLState()).startsWith(UNKNOWN_NAME)) {
                return false;
            }
            throw e;
        }
    }

    private static void warn(String reason) {
        log.warn(
                "Table orders has no column cancel_kind, and it cannot be added now: {}. Why an order was cancelled is"
                        + " known only until the transaction log deletes its entry. The next start tries to add the column",
                reason);
    }
}
