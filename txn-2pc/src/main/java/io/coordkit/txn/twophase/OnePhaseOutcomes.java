package io.coordkit.txn.twophase;

import io.coordkit.internal.OldRows;
import io.coordkit.sql.DatabaseKind;
import io.coordkit.sql.SqlErrors;
import io.coordkit.sql.SqlSchema;
import io.coordkit.txn.TxnState;
import io.coordkit.txn.TxnStatus;
import io.coordkit.txn.spi.Decision;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;

/**
 * The outcomes of transactions that used only this database. Such a transaction needs no vote and no transaction log.
 * Its decision is a row in this database, written in the same database transaction as the work. If the answer to the
 * commit is lost, that row tells the outcome. Thread-safe.
 */
final class OnePhaseOutcomes {
    private static final String TABLE = "coordkit_xa_outcome";

    private final DatabaseKind dialect;

    private OnePhaseOutcomes(DatabaseKind dialect) {
        this.dialect = dialect;
    }

    static OnePhaseOutcomes open(Connection connection) throws SQLException {
        SqlSchema.ensure(connection, TABLE, OnePhaseOutcomes.class);
        return new OnePhaseOutcomes(DatabaseKind.of(connection));
    }

    /** Stores a commit. Returns false if this database already has an outcome for the transaction. */
    boolean commit(Connection connection, String gid) throws SQLException {
        return insert(connection, gid, true, "");
    }

    /**
     * Stores an abort, unless this database already has an outcome for the transaction. Returns the outcome. If a
     * commit is under way, waits for it.
     */
    TxnStatus abort(Connection connection, String gid, String reason) throws SQLException {
        insert(connection, gid, false, reason);
        return find(connection, gid)
                .orElseThrow(() -> new SQLException(
                        "The outcome of transaction '" + gid + "' was" + " deleted while it was read"));
    }

    private boolean insert(Connection connection, String gid, boolean committed, String reason) throws SQLException {
        try (PreparedStatement insert = connection.prepareStatement("INSERT INTO " + TABLE
                + " (gid, committed, reason, decided_ms) VALUES (?, ?, ?, " + dialect.nowMillis() + ")")) {
            insert.setString(1, gid);
            insert.setInt(2, committed ? 1 : 0);
            insert.setString(3, committed ? "" : Decision.abort(reason).reason()); // shortened if it is too long
            insert.executeUpdate();
            return true;
        } catch (SQLException e) {
            if (SqlErrors.isDuplicateKey(e)) {
                return false;
            }
            throw e;
        }
    }

    /** Returns the transaction's outcome; empty if this database has none. */
    Optional<TxnStatus> find(Connection connection, String gid) throws SQLException {
        try (PreparedStatement query =
                connection.prepareStatement("SELECT committed, reason, decided_ms FROM " + TABLE + " WHERE gid = ?")) {
            query.setString(1, gid);
            try (ResultSet rows = query.executeQuery()) {
                if (!rows.next()) {
                    return Optional.empty();
                }
                TxnState state = rows.getInt(1) == 1 ? TxnState.COMMITTED : TxnState.ABORTED;
                Instant decided = Instant.ofEpochMilli(rows.getLong(3));
                return Optional.of(new TxnStatus(gid, state, rows.getString(2), decided, false, ""));
            }
        }
    }

    /** Deletes outcomes that are older than the retention, and returns how many. */
    int purge(Connection connection, Duration retention) throws SQLException {
        return new OldRows(dialect, TABLE, "gid")
                .deleteAll(connection, "decided_ms < " + dialect.nowMillis() + " - ?", retention.toMillis());
    }
}
