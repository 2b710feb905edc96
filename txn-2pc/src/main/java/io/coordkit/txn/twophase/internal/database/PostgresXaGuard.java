package io.coordkit.txn.twophase.internal.database;

import io.coordkit.internal.sql.Statements;
import io.coordkit.internal.sql.TableState;
import io.coordkit.txn.Payload;
import java.nio.charset.StandardCharsets;
import java.sql.SQLException;
import java.util.Optional;

/**
 * The guard table on PostgreSQL, where no connection can read the row of a prepared branch. So each branch also takes
 * an advisory lock whose number is a hash of its payload. A prepared branch keeps that lock, and every connection can
 * see it. The lock is shared, so nothing ever waits for it. Thread-safe.
 */
final class PostgresXaGuard extends XaGuard {
    private static final String IS_LOCKED = "SELECT EXISTS (SELECT 1 FROM pg_locks WHERE locktype = 'advisory' AND"
            + " objsubid = 1 AND CAST(classid AS BIGINT) << 32 | CAST(objid AS BIGINT) = ? AND database ="
            + " (SELECT oid FROM pg_database WHERE datname = current_database()))";

    PostgresXaGuard(OpenDatabase database, TableState table) {
        super(database, table);
    }

    @Override
    String oneRow(BranchName name, Payload payload) {
        return "(SELECT pg_advisory_xact_lock_shared(" + mark(name, payload) + ")) mark";
    }

    /**
     * The branch is prepared or committed. The lock is looked up first, because the branch may be committed in between.
     */
    @Override
    boolean hadAnotherPayload(Statements sql, BranchName name, Payload payload) throws SQLException {
        return !sql.one(row -> row.getBoolean(1), IS_LOCKED, mark(name, payload))
                && !payloadHash(sql, name).equals(Optional.of(payload.sha256()));
    }

    private static long mark(BranchName name, Payload payload) {
        String whole = name.gid() + ' ' + name.branch() + ' ' + payload.sha256();
        String hash = Payload.of(whole.getBytes(StandardCharsets.US_ASCII)).sha256();
        return Long.parseUnsignedLong(hash.substring(0, Long.BYTES * 2), 16);
    }
}
