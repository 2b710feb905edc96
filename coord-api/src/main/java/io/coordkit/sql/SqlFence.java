package io.coordkit.sql;

import io.coordkit.ConfigurationException;
import io.coordkit.internal.logging.LogText;
import io.coordkit.internal.sql.ApplicationColumns;
import io.coordkit.internal.sql.Dialect;
import io.coordkit.internal.sql.Statements;
import io.coordkit.internal.sql.TableCatalog;
import io.coordkit.lock.Hold;
import io.coordkit.lock.internal.FenceMark;
import io.coordkit.lock.internal.engine.FenceRejection;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * A fencing token check for SQL, which protects a table's rows from writes by clients that have lost their lock. Each
 * lock holder has a fencing token, which is greater than those of earlier holders. Each row stores the greatest token
 * that it has seen, and a holder with a smaller token is rejected. The table needs two columns,
 * {@code fence_era INT NOT NULL} and {@code fence_token BIGINT NOT NULL}, both initially 0.
 *
 * <p>Call {@link #enter} in the transaction that writes the row, before the first read that a write depends on. The
 * method stores the token and locks the row until the transaction ends. Auto-commit must be off.
 *
 * <p>The era is a number that you configure. Raise it when the lock store is replaced, restored or rebuilt, because the
 * tokens of two stores cannot be compared. The row then accepts tokens of the new era, and rejects those of older eras.
 * Before the fence rejects a hold that seems valid, it asks the lock store. So a forgotten era causes an exception.
 *
 * <p>The column types are checked at the first use, so keep one instance for each table. Thread-safe. Source:
 * Kleppmann, "How to do distributed locking", 2016.
 */
public final class SqlFence {
    private static final String NAME = "[A-Za-z_][A-Za-z0-9_]{0,63}";
    private static final Pattern COLUMN = Pattern.compile(NAME);
    private static final Pattern TABLE = Pattern.compile("(" + NAME + "\\.)?" + NAME);

    private final String table;
    private final List<String> keyColumns;
    private final String raise;
    private final String find;
    private final int era;

    /** The definitions of the table's columns, by their names in lower case. */
    private volatile Map<String, String> columns = Map.of();

    /** The form in which a UUID was last found. Trying it first avoids gap locks on the places of the other forms. */
    private volatile KeyForm form = KeyForm.BYTES;

    private volatile boolean checked;
    private volatile boolean hasSeveralWriters;

    /**
     * Creates a fence for one table.
     *
     * @param table the table to protect: a plain SQL identifier with an optional schema, such as {@code shop.stock}
     * @param keyColumn the column that identifies a row, a plain SQL identifier
     * @param era the number of the lock store, 0 or greater; see the description of this class
     */
    public SqlFence(String table, String keyColumn, int era) {
        this(table, List.of(keyColumn), era);
    }

    /** As {@link #SqlFence(String, String, int)}, for a table whose rows are identified by several columns together. */
    public SqlFence(String table, List<String> keyColumns, int era) {
        this.era = FenceMark.checkEra(era);
        this.table = identifier("table", table, TABLE);
        this.keyColumns = List.copyOf(keyColumns);
        if (this.keyColumns.isEmpty()) {
            throw new IllegalArgumentException("keyColumns must name at least one column");
        }
        String row = this.keyColumns.stream()
                .map(column -> identifier("keyColumn", column, COLUMN) + " = ?")
                .collect(Collectors.joining(" AND "));
        this.raise = "UPDATE " + table + " SET fence_era = ?, fence_token = ?"
                + " WHERE (fence_era < ? OR (fence_era = ? AND fence_token <= ?)) AND " + row;
        this.find = "SELECT fence_era, fence_token FROM " + table + " WHERE " + row + " FOR UPDATE";
    }

    /**
     * Stores the hold's fencing token in the row, unless the row has seen a newer token.
     *
     * @param key the row's value in the key column, as text. A UUID is also found in a binary column
     * @return false if a newer holder has entered the row, or the row does not exist. The caller must then write nothing
     * @throws IllegalStateException if auto-commit is on
     * @throws ConfigurationException if the row has a newer token although the lock store confirms the hold, the key
     *     matches several rows, a column is too narrow for tokens, or the row's fence is NULL
     * @throws io.coordkit.lock.LockUnreachableException if the row has a newer token, and the lock store does not say
     *     whether the hold is lost
     * @throws SQLException from the database
     */
    public boolean enter(Connection connection, String key, Hold hold) throws SQLException {
        return enter(connection, Collections.singletonList(key), hold);
    }

    /** As {@link #enter(Connection, String, Hold)}, for a column with a UUID, its 16 bytes, or its usual text. */
    public boolean enter(Connection connection, UUID key, Hold hold) throws SQLException {
        return enter(connection, key.toString(), hold);
    }

    /**
     * As {@link #enter(Connection, String, Hold)}, for a key of several columns.
     *
     * @param key the row's values, in the order of the key columns
     * @throws IllegalArgumentException if the number of values differs from that of the key columns
     */
    public boolean enter(Connection connection, List<String> key, Hold hold) throws SQLException {
        if (key.size() != keyColumns.size()) {
            throw new IllegalArgumentException(
                    "key must have one value for each of " + keyColumns + ", had " + key.size());
        }

        if (connection.getAutoCommit()) {
            throw new IllegalStateException("The fence of table " + table + " was entered with auto-commit on, so it"
                    + " would protect no later statement. Call setAutoCommit(false) before enter, and commit after"
                    + " your writes");
        }
        Statements sql = Statements.on(connection);
        if (!checked) {
            requireColumns(sql);
            hasSeveralWriters = sql.dialect().traits(sql).hasSeveralWriters();
            checked = true;
        }
        try {
            for (KeyForm tried : formsOf(key)) {
                Entry entry = raise(sql, values(key, tried), hold);
                if (entry != Entry.NO_ROW) {
                    form = isAmbiguous(key) ? tried : form;
                    return entry == Entry.ADMITTED;
                }
            }
            return false;
        } catch (SQLException e) {
            throw sql.dialect().asStandardConflict("The fence of table " + table, e);
        }
    }

    private enum Entry {
        ADMITTED,
        STALE,
        NO_ROW
    }

    private List<KeyForm> formsOf(List<String> key) {
        return isAmbiguous(key)
                ? Stream.concat(Stream.of(form), Stream.of(KeyForm.values()))
                        .distinct()
                        .toList()
                : List.of(KeyForm.TEXT);
    }

    private boolean isAmbiguous(List<String> key) {
        return IntStream.range(0, key.size()).anyMatch(i -> KeyForm.isAmbiguous(keyType(i), key.get(i)));
    }

    private List<Object> values(List<String> key, KeyForm tried) {
        return IntStream.range(0, key.size())
                .mapToObj(i -> tried.of(keyType(i), key.get(i)))
                .toList();
    }

    private String keyType(int index) {
        return columns.getOrDefault(keyColumns.get(index).toLowerCase(Locale.ROOT), "");
    }

    private Entry raise(Statements sql, List<Object> key, Hold hold) throws SQLException {
        long token = hold.token();
        if (store(sql, key, token) == 1) {
            return Entry.ADMITTED;
        }
        Optional<Stored> found = lockRow(sql, key);
        if (found.isEmpty()) {
            return Entry.NO_ROW;
        }
        Stored row = found.get();
        if (row.era() > era || (row.era() == era && row.token() > token)) {
            new FenceRejection("The fence of table " + table, era, hold, row.era(), row.token()).requireStale();
            return Entry.STALE;
        }
        // With useAffectedRows=true, MySQL's driver does not count a row whose fence already had this token. A row
        // with an older token was inserted after the update.
        if (!row.equals(new Stored(era, token)) && store(sql, key, token) != 1) {
            throw new ConfigurationException("The fence cannot store its token in table " + table
                    + ", because its UPDATE changes no row. Check the table's triggers and rules");
        }
        return Entry.ADMITTED;
    }

    /** Stores the token, unless the row has a newer one. Returns the driver's count of rows. */
    private int store(Statements sql, List<Object> key, long token) throws SQLException {
        // Other nodes of a cluster see only the locks of changed rows, and the row may have this token already.
        long first = hasSeveralWriters ? token + 1 : token;
        int updated = update(sql, key, first, token);
        return first != token && updated > 0 ? update(sql, key, token, first) : updated;
    }

    private int update(Statements sql, List<Object> key, long token, long limit) throws SQLException {
        try (PreparedStatement update = sql.connection().prepareStatement(raise)) {
            bind(update, List.of(era, token, era, era, limit), key, sql.dialect());
            return update.executeUpdate();
        }
    }

    private record Stored(long era, long token) {}

    /** A plain read would start the caller's snapshot, or read from an old one. */
    private Optional<Stored> lockRow(Statements sql, List<Object> key) throws SQLException {
        try (PreparedStatement query = sql.connection().prepareStatement(find)) {
            bind(query, List.of(), key, sql.dialect());
            try (ResultSet rows = query.executeQuery()) {
                if (!rows.next()) {
                    return Optional.empty();
                }
                if (rows.getObject(1) == null || rows.getObject(2) == null) {
                    throw new ConfigurationException(
                            "A row of table " + table + " has NULL in fence_era or fence_token,"
                                    + " so its fence cannot compare tokens. Give both columns the default 0, and fill the"
                                    + " existing rows. Run: " + fill("fence_era") + "; " + fill("fence_token") + "; "
                                    + alter(sql, "fence_era", "INT") + "; " + alter(sql, "fence_token", "BIGINT"));
                }
                Stored row = new Stored(rows.getLong(1), rows.getLong(2));
                if (rows.next()) {
                    throw new ConfigurationException("Several rows of table " + table + " have the same key in "
                            + keyColumns + ", but a fence guards one row. Give the fence all columns of a unique key");
                }
                return Optional.of(row);
            }
        }
    }

    private static void bind(PreparedStatement statement, List<Number> numbers, List<Object> key, Dialect dialect)
            throws SQLException {
        int index = 1;
        for (Number number : numbers) {
            statement.setObject(index++, number);
        }
        for (Object value : key) {
            if (value instanceof byte[] bytes) {
                statement.setBytes(index++, bytes);
            } else {
                statement.setObject(index++, value, dialect.openType());
            }
        }
    }

    /**
     * Checks that the columns can store every token. Without strict SQL mode, a database stores a column's largest
     * number in place of a larger token. The fence would then accept every lock holder.
     */
    private void requireColumns(Statements sql) throws SQLException {
        List<String> used = new ArrayList<>(keyColumns);
        used.addAll(List.of("fence_era", "fence_token"));
        columns = ApplicationColumns.of(sql, table, used);
        requireColumn(sql, "fence_era", "INT", Integer.MAX_VALUE);
        requireColumn(sql, "fence_token", "BIGINT", Long.MAX_VALUE);
    }

    private void requireColumn(Statements sql, String column, String type, long needed) {
        long largest = TableCatalog.largest(columns, column);
        if (largest < needed) {
            throw new ConfigurationException("Column " + column + " of table " + table + " cannot store numbers above "
                    + largest + ", but fencing tokens are larger. Run: " + alter(sql, column, type));
        }
    }

    private String fill(String column) {
        return "UPDATE " + table + " SET " + column + " = 0 WHERE " + column + " IS NULL";
    }

    private String alter(Statements sql, String column, String type) {
        return sql.dialect()
                .alterTable(table, List.of(sql.dialect().alterColumn(column, type + " DEFAULT 0 NOT NULL")));
    }

    private static String identifier(String field, String value, Pattern form) {
        if (!form.matcher(value).matches()) {
            throw new IllegalArgumentException(
                    field + " must be a plain SQL identifier, was '" + LogText.excerpt(value) + "'");
        }
        return value;
    }
}
