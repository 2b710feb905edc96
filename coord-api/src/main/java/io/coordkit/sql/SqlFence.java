package io.coordkit.sql;

import io.coordkit.ConfigurationException;
import io.coordkit.internal.sql.Dialect;
import io.coordkit.internal.sql.Statements;
import io.coordkit.internal.sql.Tables;
import io.coordkit.lock.FenceMark;
import io.coordkit.lock.Hold;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * Protects rows of a table from writes of clients that have lost their lock. Each lock holder has a fencing token,
 * which is greater than those of earlier holders. Each row stores the greatest token that it has seen, and a holder
 * with a smaller token is refused. The table needs two columns, {@code fence_era INT NOT NULL} and
 * {@code fence_token BIGINT NOT NULL}, both initially 0.
 *
 * <p>Call {@link #enter} in the transaction that writes the row, before the first read that a write depends on. The
 * method stores the token and locks the row until the transaction ends.
 *
 * <p>The era is a number that you configure. Raise it when the lock store is replaced, restored or rebuilt, because the
 * tokens of two stores cannot be compared. The row then accepts tokens of the new era, and refuses those of older eras.
 *
 * <p>The column types are checked at the first use, so keep one instance for each table. Thread-safe. Source:
 * Kleppmann, "How to do distributed locking", 2016.
 */
public final class SqlFence {
    private static final Pattern IDENTIFIER = Pattern.compile("[A-Za-z_][A-Za-z0-9_]{0,63}");

    private final String table;
    private final String raise;
    private final String find;
    private final int era;
    private volatile boolean checked;

    /**
     * @param table the table to protect, a plain SQL identifier
     * @param keyColumn the column that identifies a row, a plain SQL identifier
     * @param era the number of the lock store, 0 or greater; see the description of this class
     */
    public SqlFence(String table, String keyColumn, int era) {
        this.era = FenceMark.checkEra(era);
        this.table = identifier("table", table);
        String row = " WHERE " + identifier("keyColumn", keyColumn) + " = ? AND ";
        this.raise = "UPDATE " + table + " SET fence_era = ?, fence_token = ?" + row
                + "(fence_era < ? OR (fence_era = ? AND fence_token <= ?))";
        this.find = "SELECT 1 FROM " + table + row + "fence_era = ? AND fence_token = ? FOR UPDATE";
    }

    /**
     * Stores the hold's fencing token in the row, unless the row has seen a newer token.
     *
     * @param key the row's value in the key column
     * @return false if the row has seen a newer token or does not exist. The caller must then write nothing
     * @throws ConfigurationException if a column is too narrow for tokens
     * @throws SQLException from the database
     */
    public boolean enter(Connection connection, String key, Hold hold) throws SQLException {
        if (!checked) {
            requireColumn(connection, "fence_era", "INT", Integer.MAX_VALUE);
            requireColumn(connection, "fence_token", "BIGINT", Long.MAX_VALUE);
            checked = true;
        }
        int keyType = Dialect.of(connection).openType();
        int updated;
        try (PreparedStatement update = connection.prepareStatement(raise)) {
            update.setInt(1, era);
            update.setLong(2, hold.token());
            update.setObject(3, key, keyType);
            update.setInt(4, era);
            update.setInt(5, era);
            update.setLong(6, hold.token());
            updated = update.executeUpdate();
        }
        // With useAffectedRows=true, MySQL's driver does not count a row whose fence already had this token.
        return updated == 1 || (updated == 0 && isRaisedTo(connection, key, keyType, hold.token()));
    }

    private boolean isRaisedTo(Connection connection, String key, int keyType, long token) throws SQLException {
        try (PreparedStatement query = connection.prepareStatement(find)) {
            query.setObject(1, key, keyType);
            query.setInt(2, era);
            query.setLong(3, token);
            try (ResultSet rows = query.executeQuery()) {
                return rows.next();
            }
        }
    }

    /**
     * Checks that the column can store every token. Without strict SQL mode, a database stores the column's largest
     * number in place of a larger token. The fence would then accept every lock holder.
     */
    private void requireColumn(Connection connection, String column, String type, long needed) throws SQLException {
        Statements sql = Statements.on(connection);
        long largest = Tables.largest(sql, Tables.of(sql, Optional.empty()).find(sql, table), column);
        if (largest < needed) {
            throw new ConfigurationException(
                    "Column " + column + " of table " + table + " cannot store numbers above " + largest
                            + ", but fencing tokens are larger. Run: "
                            + DatabaseKind.of(connection).alterColumn(table, column, type + " DEFAULT 0 NOT NULL"));
        }
    }

    private static String identifier(String field, String value) {
        if (!IDENTIFIER.matcher(value).matches()) {
            throw new IllegalArgumentException(field + " must be a plain SQL identifier, was '" + value + "'");
        }
        return value;
    }
}
