package io.coordkit.internal;

import io.coordkit.sql.DatabaseKind;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;

/**
 * Deletes the old rows of a table, without a delay for those who use its other rows. Thread-safe.
 *
 * <p>In MySQL and MariaDB, a {@code DELETE} locks each row that it looks at, and the gap before that row. If it meets a
 * row that another transaction has locked, it waits and keeps all these locks. Then nobody can insert a row into these
 * gaps. So there, this class first reads the keys without a lock, and then deletes exactly these rows.
 */
public final class OldRows {
    private static final int AT_ONCE = 1_000;

    private final DatabaseKind kind;
    private final String table;
    private final List<String> key;

    /** @param key the columns of the table's primary key */
    public OldRows(DatabaseKind kind, String table, String... key) {
        this.kind = kind;
        this.table = table;
        this.key = List.of(key);
    }

    /**
     * Deletes all rows that meet a condition, and returns their number.
     *
     * @param connection must be in auto-commit mode
     * @param condition an SQL condition, with a question mark for each argument
     */
    public int deleteAll(Connection connection, String condition, Object... arguments) throws SQLException {
        int all = 0;
        int deleted;
        do {
            deleted = deleteSome(connection, AT_ONCE, condition, arguments);
            all += deleted;
        } while (deleted == AT_ONCE);
        return all;
    }

    /** As {@link #deleteAll}, but deletes at most {@code limit} rows. */
    public int deleteSome(Connection connection, int limit, String condition, Object... arguments) throws SQLException {
        if (kind != DatabaseKind.MYSQL) {
            String delete = kind.deleteSome(table, condition).replace(":limit", Integer.toString(limit));
            return update(connection, delete, List.of(arguments));
        }
        List<Object> keys = keys(connection, limit, condition, List.of(arguments));
        int deleted = 0;
        for (int from = 0; from < keys.size(); from += AT_ONCE * key.size()) {
            List<Object> some = keys.subList(from, Math.min(keys.size(), from + AT_ONCE * key.size()));
            deleted += deleteByKey(connection, some, condition, List.of(arguments));
        }
        return deleted;
    }

    /** Returns the values of the key's columns, for one row after the other. */
    private List<Object> keys(Connection connection, int limit, String condition, List<Object> arguments)
            throws SQLException {
        String query =
                "SELECT " + String.join(", ", key) + " FROM " + table + " WHERE " + condition + " LIMIT " + limit;
        List<Object> keys = new ArrayList<>();
        try (PreparedStatement statement = connection.prepareStatement(query);
                ResultSet rows = bound(statement, arguments).executeQuery()) {
            while (rows.next()) {
                for (String column : key) {
                    keys.add(rows.getObject(column));
                }
            }
        }
        return keys;
    }

    /** Checks the condition again, because a row may have changed since its key was read. */
    private int deleteByKey(Connection connection, List<Object> keys, String condition, List<Object> arguments)
            throws SQLException {
        String oneRow = "(" + String.join(" = ? AND ", key) + " = ?)";
        String rows = String.join(" OR ", Collections.nCopies(keys.size() / key.size(), oneRow));
        List<Object> values = new ArrayList<>(keys);
        values.addAll(arguments);
        // Without the hint, the database reads the whole table if these are many of its rows.
        String from = " FROM " + table + " FORCE INDEX (PRIMARY)";
        return update(connection, "DELETE " + table + from + " WHERE (" + rows + ") AND (" + condition + ")", values);
    }

    private static int update(Connection connection, String sql, List<Object> values) throws SQLException {
        try (PreparedStatement statement = connection.prepareStatement(sql)) {
            return bound(statement, values).executeUpdate();
        }
    }

    private static PreparedStatement bound(PreparedStatement statement, List<Object> values) throws SQLException {
        for (int i = 0; i < values.size(); i++) {
            statement.setObject(i + 1, values.get(i));
        }
        return statement;
    }
}
