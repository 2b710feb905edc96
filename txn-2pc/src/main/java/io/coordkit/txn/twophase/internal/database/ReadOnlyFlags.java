package io.coordkit.txn.twophase.internal.database;

import io.coordkit.internal.sql.Statements;
import java.sql.SQLException;
import java.util.regex.Pattern;

/**
 * The variables that make a MySQL or MariaDB server read-only, as one connection has last seen them.
 *
 * <p>Such a server rejects writes and {@code COMMIT}, but accepts {@code XA PREPARE}. In a switchover, its successor
 * never gets that branch. So a branch reads the flags after its prepare. If they are clear, the prepare is in the binary
 * log before the position that the successor must reach. If they have not changed since the branch began, the branch has
 * only read, or its account may write in spite of them. Thread-safe for one branch at a time.
 */
final class ReadOnlyFlags {
    private static final Pattern ALL_CLEAR = Pattern.compile("(0|OFF| )+");

    private final String query;
    private volatile String seen;

    /**
     * @param expression see {@link #expression}
     * @param seen its value when the connection was opened
     */
    ReadOnlyFlags(String expression, String seen) {
        this.query = "SELECT " + expression;
        this.seen = seen;
    }

    /** The SQL expression for all flags. It is a text, because newer versions of MariaDB have several read-only modes. */
    static String expression(boolean isMariaDb) {
        return "CONCAT_WS(' ', @@read_only, @@innodb_read_only" + (isMariaDb ? "" : ", @@super_read_only") + ")";
    }

    /** Call this before a branch begins. Takes a round trip only if a flag was set, because it may be clear by now. */
    void refresh(Statements sql) throws SQLException {
        if (isAnySet()) {
            seen = read(sql);
        }
    }

    /** Whether a flag is set, and the flags may have changed since the branch began. Takes one round trip. */
    boolean haveTurnedReadOnly(Statements sql) throws SQLException {
        String before = seen;
        seen = read(sql);
        return isAnySet() && !seen.equals(before);
    }

    private String read(Statements sql) throws SQLException {
        return sql.one(row -> row.getString(1), query);
    }

    private boolean isAnySet() {
        return !ALL_CLEAR.matcher(seen).matches();
    }
}
