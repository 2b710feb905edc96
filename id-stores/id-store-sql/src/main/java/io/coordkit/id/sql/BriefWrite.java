package io.coordkit.id.sql;

import io.coordkit.internal.RowLockWait;
import io.coordkit.sql.DatabaseKind;
import java.sql.SQLException;
import java.time.Duration;
import org.jdbi.v3.core.Handle;

/**
 * An {@code INSERT} or {@code UPDATE} that waits at most 3 s for another transaction. An update waits if the other
 * transaction has locked the row. An insert waits if the other transaction has inserted a row with the same key, and
 * has not ended. Immutable.
 *
 * @param plain the statement without a limit
 * @param onPostgreSql the statement for PostgreSQL, which sets the limit itself
 */
record BriefWrite(String plain, String onPostgreSql) {
    private static final RowLockWait WAIT = new RowLockWait(Duration.ofSeconds(3));

    /**
     * Returns an {@code UPDATE}.
     *
     * @param changes the statement up to its {@code WHERE}
     * @param condition the rest of the statement
     */
    static BriefWrite update(String changes, String condition) {
        return new BriefWrite(changes + condition, changes + " FROM " + WAIT.tableOnPostgreSql() + condition);
    }

    /** Returns an {@code INSERT} of one row. */
    static BriefWrite insert(String table, String columns, String values) {
        String start = "INSERT INTO " + table + " (" + columns + ") ";
        return new BriefWrite(
                start + "VALUES (" + values + ")", start + "SELECT " + values + " FROM " + WAIT.tableOnPostgreSql());
    }

    /** Executes the statement and returns the number of written rows. */
    int execute(Handle handle, Object... values) throws SQLException {
        return switch (DatabaseKind.of(handle.getConnection())) {
            case H2 -> handle.execute(plain, values);
            case MYSQL -> WAIT.onMySql(handle::execute, () -> handle.execute(plain, values));
            case POSTGRESQL -> handle.execute(onPostgreSql, values);
        };
    }
}
