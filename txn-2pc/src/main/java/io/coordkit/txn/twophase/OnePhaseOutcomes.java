package io.coordkit.txn.twophase;

import io.coordkit.internal.sql.OldRows;
import io.coordkit.internal.sql.QualifiedTable;
import io.coordkit.internal.sql.SqlFailureKind;
import io.coordkit.internal.sql.Statements;
import io.coordkit.jdbc.internal.background.Purge;
import io.coordkit.txn.TxnState;
import io.coordkit.txn.TxnStatus;
import io.coordkit.txn.spi.Decision;
import io.coordkit.txn.twophase.internal.database.OpenDatabase;
import java.sql.SQLException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * The outcomes of transactions that used only this database. Such a transaction needs no vote and no transaction log.
 * Its decision is a row in this database, written in the same database transaction as the work. If the answer to the
 * commit is lost, that row tells the outcome. Thread-safe.
 */
final class OnePhaseOutcomes {
    static final String TABLE = "coordkit_xa_outcome";

    private final QualifiedTable table;

    OnePhaseOutcomes(QualifiedTable table) {
        this.table = table;
    }

    static OnePhaseOutcomes open(OpenDatabase database) throws SQLException {
        return new OnePhaseOutcomes(database.table(TABLE).table());
    }

    /** Stores a commit. Returns false if this database already has an outcome for the transaction. */
    boolean commit(Statements sql, String gid) throws SQLException {
        return insert(sql, gid, true, "");
    }

    /**
     * Stores an abort, unless this database already has an outcome for the transaction. Returns the outcome. If a
     * commit is under way, waits for it.
     */
    TxnStatus abort(Statements sql, String gid, String reason) throws SQLException {
        String shortened = Decision.abort(reason).reason();
        try {
            insert(sql, gid, false, shortened);
        } catch (SQLException e) {
            if (SqlFailureKind.of(e) != SqlFailureKind.UNSTORABLE_TEXT) {
                throw e;
            }
            insert(sql, gid, false, shortened.replaceAll("[^\\p{ASCII}]", "?"));
        }
        return find(sql, gid)
                .orElseThrow(() ->
                        new SQLException("The outcome of transaction '" + gid + "' was deleted while it was read"));
    }

    private boolean insert(Statements sql, String gid, boolean committed, String reason) throws SQLException {
        try {
            sql.update(
                    "INSERT INTO " + table + " (gid, committed, reason, decided_ms) VALUES (?, ?, ?, "
                            + sql.dialect().nowMillis() + ")",
                    gid,
                    committed ? 1 : 0,
                    reason);
            return true;
        } catch (SQLException e) {
            if (SqlFailureKind.of(e) == SqlFailureKind.DUPLICATE_KEY) {
                return false;
            }
            throw e;
        }
    }

    /** Returns the transaction's outcome; empty if this database has none. */
    Optional<TxnStatus> find(Statements sql, String gid) throws SQLException {
        return sql.first(
                row -> new TxnStatus(
                        gid,
                        row.getInt(1) == 1 ? TxnState.COMMITTED : TxnState.ABORTED,
                        row.getString(2),
                        Instant.ofEpochMilli(row.getLong(3)),
                        false,
                        ""),
                "SELECT committed, reason, decided_ms FROM " + table + " WHERE gid = ?",
                gid);
    }

    /** Whether an open transaction has written the gid's outcome. */
    boolean isBeingWritten(Statements sql, String gid) throws SQLException {
        try {
            sql.list(row -> true, "SELECT 1 FROM " + table + " WHERE gid = ? FOR UPDATE NOWAIT", gid);
            return false;
        } catch (SQLException e) {
            if (SqlFailureKind.of(e) == SqlFailureKind.LOCK_TIMEOUT) {
                return true;
            }
            throw e;
        }
    }

    /** Deletes a batch of the outcomes that are older than the retention, and returns how many. */
    int purge(Statements sql, Duration retention) throws SQLException {
        String old = "decided_ms < " + sql.dialect().nowMillis() + " - ?";
        return new OldRows(table, List.of("gid"), old, List.of(retention.toMillis()))
                .oldestFirst("decided_ms")
                .deleteSome(sql, Purge.BATCH);
    }
}
