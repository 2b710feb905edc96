package io.coordkit.lock.sql;

import io.coordkit.internal.sql.Statements;
import io.coordkit.lock.spi.Renewal;
import java.sql.SQLException;

/**
 * The reasons of forced releases. The lock table has only one column that can store them: the name. So each reason is
 * the row of a free lock with the name {@code revoked ID: REASON}. {@link LockRowPurge} deletes it like any other such
 * row.
 */
final class ForcedReleaseReasons {
    private static final String FIND =
            "SELECT name FROM {table} WHERE " + LockRows.BEGINS + " ORDER BY last_grant DESC";

    private ForcedReleaseReasons() {}

    /** @param id the ID of the request that has the lock */
    static void store(Statements sql, LockRows rows, String id, String reason) throws SQLException {
        rows.addFree(sql, SqlRequest.bytes(prefix(id) + reason));
    }

    /** Returns the answer for a request that no longer has its lock. */
    static Renewal.Gone gone(Statements sql, LockRows rows, String id) throws SQLException {
        String prefix = prefix(id);
        return new Renewal.Gone(
                sql.first(row -> SqlRequest.text(row.getBytes(1)), rows.text(FIND), LockRows.range(prefix))
                        .map(name -> "it was released by force: " + name.substring(prefix.length()))
                        .orElse("its row has expired, was deleted or has another holder"));
    }

    private static String prefix(String id) {
        return "revoked " + id + ": ";
    }
}
