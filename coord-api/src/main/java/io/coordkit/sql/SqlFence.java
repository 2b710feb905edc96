package io.coordkit.sql;

import io.coordkit.ConfigurationException;
import io.coordkit.internal.logging.LogText;
import io.coordkit.internal.sql.ApplicationColumns;
import io.coordkit.internal.sql.Dialect;
import io.coordkit.internal.sql.Statements;
import io.coordkit.internal.sql.TableCatalog;
import io.coordkit.lock.Hold;
import io.coordkit.lock.internal.FenceMark;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A fencing token check for SQL, which protects a table's rows from writes by clients that have lost their lock. Each
 * lock holder has a fencing token, which is greater than those of earlier holders. Each row stores the greatest token
 * that it has seen, and a holder with a smaller token is rejected. The table needs two columns,
 * {@code fence_era INT NOT NULL} and {@code fence_token BIGINT NOT NULL}, both initially 0.
 *
 * <p>Call {@link #enter} in the transaction that writes the row, before the first read that a write depends on. The
 * method stores the token and locks the row until the transaction ends. With auto-commit on, the row is unlocked at
 * once, so no later statement is protected. The fence then logs a warning, once.
 *
 * <p>The era is a number that you configure. Raise it when the lock store is replaced, restored or rebuilt, because the
 * tokens of two stores cannot be compared. The row then accepts tokens of the new era, and rejects those of older eras.
 *
 * <p>The column types are checked at the first use, so keep one instance for each table. Thread-safe. Source:
 * Kleppmann, "How to do distributed locking", 2016.
 */
public final class SqlFence {
    private static final Logger log = LoggerFactory.getLogger(SqlFence.class);
    private static final String NAME = "[A-Za-z_][A-Za-z0-9_]{0,63}";
    private static final Pattern COLUMN = Pattern.compile(NAME);
    private static final Pattern TABLE = Pattern.compile("(" + NAME + "\\.)?" + NAME);
    private static final Pattern UUID = Pattern.compile("(\\p{XDigit}-?){32}");
    private static final Pattern UUID_BYTES = Pattern.compile("(?i)(var)?binary\\(16\\b.*");

    private final String table;
    private final List<String> keyColumns;
    private final String raise;
    private final String find;
    private final int era;
    private final AtomicBoolean warned = new AtomicBoolean();
    private final AtomicBoolean warnedOfUuid = new AtomicBoolean();

    /** The definitions of the table's columns, by their names in lower case. */
    private volatile Map<String, String> columns = Map.of();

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
                .collect(Collectors.joining(" AND ", " AND ", ""));
        this.raise = "UPDATE " + table + " SET fence_era = ?, fence_token = ?"
                + " WHERE (fence_era < ? OR (fence_era = ? AND fence_token <= ?))" + row;
        this.find = "SELECT fence_era, fence_token FROM " + table
                + " WHERE (fence_era IS NULL OR fence_token IS NULL OR (fence_era = ? AND fence_token = ?))" + row
                + " FOR UPDATE";
    }

    /**
     * Stores the hold's fencing token in the row, unless the row has seen a newer token.
     *
     * @param key the row's value in the key column
     * @return false if the row has seen a newer token or does not exist. The caller must then write nothing
     * @throws ConfigurationException if a column is too narrow for tokens, or the row's fence is NULL
     * @throws SQLException from the database
     */
    public boolean enter(Connection connection, String key, Hold hold) throws SQLException {
        return enter(connection, Collections.singletonList(key), hold);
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
        Statements sql = Statements.on(connection);
        if (!checked) {
            requireColumns(sql);
            hasSeveralWriters = sql.dialect().traits(sql).hasSeveralWriters();
            checked = true;
        }
        if (connection.getAutoCommit() && !warned.getAndSet(true)) {
            log.warn(
                    "The fence of table {} was entered with auto-commit on, so it protects no later statement. Call"
                            + " setAutoCommit(false) before enter, and commit after your writes",
                    table);
        }
        try {
            boolean isRaised = raise(sql, key, hold.token());
            if (!isRaised) {
                warnOfBinaryUuid(key);
            }
            return isRaised;
        } catch (SQLException e) {
            throw sql.dialect().asStandardConflict("The fence of table " + table, e);
        }
    }

    private boolean raise(Statements sql, List<String> key, long token) throws SQLException {
        // Other nodes of a cluster see only the locks of changed rows, and the row may have this token already.
        long first = hasSeveralWriters && !sql.connection().getAutoCommit() ? token + 1 : token;
        int updated = store(sql, key, first, token);
        if (first != token && updated > 0) {
            updated = store(sql, key, token, first);
        }
        // With useAffectedRows=true, MySQL's driver does not count a row whose fence already had this token.
        return updated == 1 || (updated == 0 && isRaisedTo(sql, key, token));
    }

    /** Stores a token in the row, unless the row has one above the limit. */
    private int store(Statements sql, List<String> key, long token, long limit) throws SQLException {
        try (PreparedStatement update = sql.connection().prepareStatement(raise)) {
            bind(update, List.of(era, token, era, era, limit), key, sql.dialect());
            return update.executeUpdate();
        }
    }

    private boolean isRaisedTo(Statements sql, List<String> key, long token) throws SQLException {
        try (PreparedStatement query = sql.connection().prepareStatement(find)) {
            bind(query, List.of(era, token), key, sql.dialect());
            try (ResultSet rows = query.executeQuery()) {
                boolean found = rows.next();
                if (found && (rows.getObject(1) == null || rows.getObject(2) == null)) {
                    throw new ConfigurationException(
                            "A row of table " + table + " has NULL in fence_era or fence_token,"
                                    + " so its fence cannot compare tokens. Give both columns the default 0, and fill the"
                                    + " existing rows. Run: " + fill("fence_era") + "; " + fill("fence_token") + "; "
                                    + alter(sql, "fence_era", "INT") + "; " + alter(sql, "fence_token", "BIGINT"));
                }
                return found;
            }
        }
    }

    private static void bind(PreparedStatement statement, List<Number> numbers, List<String> key, Dialect dialect)
            throws SQLException {
        int index = 1;
        for (Number number : numbers) {
            statement.setObject(index++, number);
        }
        for (String value : key) {
            statement.setObject(index++, value, dialect.openType());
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

    /** The caller would take the result for a lost lock. It is only a warning, because the table may have other keys. */
    private void warnOfBinaryUuid(List<String> key) {
        for (int i = 0; i < key.size(); i++) {
            String column = keyColumns.get(i);
            String type = columns.getOrDefault(column.toLowerCase(Locale.ROOT), "");
            if (UUID_BYTES.matcher(type).matches()
                    && UUID.matcher(String.valueOf(key.get(i))).matches()
                    && !warnedOfUuid.getAndSet(true)) {
                log.warn(
                        "Column {} of table {} stores 16 bytes, but the fence compares it with the text of a UUID, so"
                                + " enter finds no row and returns false. Give the fence a key column with that text. On"
                                + " MySQL, run: ALTER TABLE {} ADD {}_text CHAR(36) AS (BIN_TO_UUID({})) STORED UNIQUE."
                                + " If you store UUIDs with the swap flag, pass it there too",
                        column,
                        table,
                        table,
                        column,
                        column);
            }
        }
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
