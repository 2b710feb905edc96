package io.coordkit.internal.sql;

import java.sql.SQLException;
import java.util.List;

/**
 * The rows of a table that are no longer needed. Each is deleted only if it still meets the condition then. Work on
 * other rows of the table is not delayed. The connection must be in auto-commit mode.
 *
 * @param key the columns of a unique key of the table
 * @param condition an SQL condition, with a question mark for each argument
 * @param orderBy empty, or the clause that {@link #oldestFirst} has set
 */
public record OldRows(
        QualifiedTable table, List<String> key, String condition, List<Object> arguments, String orderBy) {
    private static final int AT_ONCE = 1_000;

    /** Rows that are deleted in any order. */
    public OldRows(QualifiedTable table, List<String> key, String condition, List<Object> arguments) {
        this(table, key, condition, arguments, "");
    }

    /**
     * Makes the database find the rows through the index on their time. Otherwise it may expect old rows everywhere,
     * because its statistics are older than the last purge, and read the whole table for the few that exist.
     */
    public OldRows oldestFirst(String timeColumn) {
        return new OldRows(table, key, condition, arguments, " ORDER BY " + timeColumn);
    }

    /** Deletes all these rows at once, and returns their number. Only for few rows; others need a {@code Purge}. */
    public int deleteAll(Statements sql) throws SQLException {
        int all = 0;
        int deleted;
        do {
            deleted = deleteSome(sql, AT_ONCE);
            all += deleted;
        } while (deleted == AT_ONCE);
        return all;
    }

    /** Deletes at most {@code limit} of these rows, and returns their number. */
    public int deleteSome(Statements sql, int limit) throws SQLException {
        return sql.dialect().deleteSome(sql, this, limit);
    }
}
