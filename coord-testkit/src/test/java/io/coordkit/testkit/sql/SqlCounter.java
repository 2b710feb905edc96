package io.coordkit.testkit.sql;

import static io.coordkit.testkit.sql.CounterFault.S1_COMMITS_AN_ABANDONED_TRANSACTION;
import static io.coordkit.testkit.sql.CounterFault.S1_DOES_NOT_RESTORE_AUTO_COMMIT;
import static io.coordkit.testkit.sql.CounterFault.S1_NAMES_ITS_TABLE_WITHOUT_THE_SCHEMA;
import static io.coordkit.testkit.sql.CounterFault.S1_STAYS_READ_ONLY;
import static io.coordkit.testkit.sql.CounterFault.S2_CHANGES_A_SETTING_OF_THE_SESSION;
import static io.coordkit.testkit.sql.CounterFault.S2_DOES_NOT_REPEAT_AFTER_A_CONFLICT;
import static io.coordkit.testkit.sql.CounterFault.S3_FINDS_ITS_ROW_BY_CTID;
import static io.coordkit.testkit.sql.CounterFault.S3_KEEPS_NO_RESERVED_CONNECTION;

import com.zaxxer.hikari.HikariDataSource;
import java.sql.Connection;
import java.sql.SQLException;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;

/** Numbered counters on PostgreSQL: the smallest backend that can break each rule. Not thread-safe. */
final class SqlCounter implements AutoCloseable {
    static final int COUNTERS = 8;

    private final DataSource pool;
    private final CounterFault fault;
    private final @Nullable Connection reserved;
    private final String table;

    SqlCounter(DataSource pool, CounterFault fault) {
        this.pool = pool;
        this.fault = fault;
        try {
            reserved = pool instanceof HikariDataSource && fault != S3_KEEPS_NO_RESERVED_CONNECTION
                    ? pool.getConnection()
                    : null;
        } catch (SQLException e) {
            throw new IllegalStateException(e);
        }
        if (pool instanceof HikariDataSource hikari) {
            hikari.setConnectionTimeout(1_000); // without a reserved connection, fail soon
        }
        String schema =
                run("CREATE TABLE IF NOT EXISTS counter (id INT PRIMARY KEY, n INT)", "SELECT current_schema()");
        table = fault == S1_NAMES_ITS_TABLE_WITHOUT_THE_SCHEMA ? "counter" : schema + ".counter";
        run(
                "INSERT INTO " + table + " SELECT generate_series(1, " + COUNTERS + "), 0 ON CONFLICT DO NOTHING",
                "SELECT 1");
    }

    /** Adds one to a counter, and returns its new value. */
    int next(int id) {
        String row = fault == S3_FINDS_ITS_ROW_BY_CTID
                ? "ctid = (SELECT ctid FROM " + table + " WHERE id = " + id + ")"
                : "id = " + id;
        return Integer.parseInt(run(
                (fault == S2_CHANGES_A_SETTING_OF_THE_SESSION ? "SET" : "SET LOCAL") + " lock_timeout = '10s'",
                "UPDATE " + table + " SET n = n + 1 WHERE " + row + " RETURNING n"));
    }

    private String run(String statement, String query) {
        while (true) {
            try {
                if (reserved != null) {
                    return inTransaction(reserved, statement, query);
                }
                try (Connection borrowed = pool.getConnection()) {
                    return inTransaction(borrowed, statement, query);
                }
            } catch (SQLException e) {
                if (!"40001".equals(e.getSQLState()) || fault == S2_DOES_NOT_REPEAT_AFTER_A_CONFLICT) {
                    throw new IllegalStateException(e);
                }
            }
        }
    }

    private String inTransaction(Connection connection, String statement, String query) throws SQLException {
        boolean autoCommit = connection.getAutoCommit();
        boolean readOnly = connection.isReadOnly();
        if (!autoCommit && fault != S1_COMMITS_AN_ABANDONED_TRANSACTION) {
            connection.rollback();
        }
        connection.setAutoCommit(true);
        connection.setReadOnly(readOnly && fault == S1_STAYS_READ_ONLY);
        connection.setAutoCommit(false);
        try {
            SchemaAccount.execute(connection, statement);
            String answer = SchemaAccount.query(connection, query).get(0);
            connection.commit();
            return answer;
        } finally {
            connection.rollback();
            connection.setReadOnly(readOnly);
            connection.setAutoCommit(autoCommit && fault != S1_DOES_NOT_RESTORE_AUTO_COMMIT);
        }
    }

    @Override
    public void close() throws SQLException {
        if (reserved != null) {
            reserved.close();
        }
    }
}
