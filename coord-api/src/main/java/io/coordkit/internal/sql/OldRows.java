package io.coordkit.internal.sql;

import java.sql.SQLException;
import java.util.List;

/**
 * The rows of a table that are no longer needed. They are deleted by their keys, and only if they still meet the
 * condition then. Those who use other rows of the table are not delayed. The connection must be in auto-commit mode.
 *
 * @param key the columns of a unique key of the table
 * @param condition an SQL condition, with a question mark for each argument
 */
public record OldRows(Table table, List<String> key, String condition, List<Object> arguments) {
    static final int AT_ONCE = 1_000;

    /** Deletes all these rows, and returns their number. */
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
