package io.coordkit.txn.twophase.internal.database;

import io.coordkit.jdbc.internal.xa.XaSession;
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
    private volatile String seen = "";
    private volatile boolean isAnySet;

    /**
     * @param expression see {@link #expression}
     * @param seen its value when the connection was opened
     */
    ReadOnlyFlags(String expression, String seen) {
        this.query = "SELECT " + expression;
        see(seen);
    }

    /** The SQL expression for all flags. It is a text, because newer versions of MariaDB have several read-only modes. */
    static String expression(boolean isMariaDb) {
        return "CONCAT_WS(' ', @@read_only, @@innodb_read_only" + (isMariaDb ? "" : ", @@super_read_only") + ")";
    }

    /** Call this before a branch begins. Takes a round trip only if a flag was set, because it may be clear by now. */
    void refresh(XaSession session) throws SQLException {
        if (isAnySet) {
            var _ = haveTurnedReadOnly(session);
        }
    }

    /** Whether a flag is set, and the flags may have changed since the branch began. Takes one round trip. */
    boolean haveTurnedReadOnly(XaSession session) throws SQLException {
        String now = session.readKept(query);
        if (now.equals(seen)) {
            return false;
        }
        see(now);
        return isAnySet;
    }

    private void see(String flags) {
        seen = flags;
        isAnySet = !ALL_CLEAR.matcher(flags).matches();
    }
}
