package io.coordkit.txn.twophase;

import io.coordkit.internal.sql.OldRows;
import io.coordkit.internal.sql.QualifiedTable;
import io.coordkit.internal.sql.SqlFailureKind;
import io.coordkit.internal.sql.Statements;
import io.coordkit.internal.sql.TableState;
import io.coordkit.jdbc.internal.background.Purge;
import io.coordkit.txn.TxnState;
import io.coordkit.txn.TxnStatus;
import io.coordkit.txn.core.internal.LogRules;
import io.coordkit.txn.spi.Decision;
import io.coordkit.txn.twophase.internal.database.OpenDatabase;
import java.sql.SQLException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.slf4j.LoggerFactory;

/**
 * The outcomes of transactions that used only this database. Such a transaction needs no vote and no transaction log.
 * Its decision is a row in this database, written in the same database transaction as the work. If the answer to the
 * commit is lost, that row tells the outcome. Thread-safe.
 */
final class OnePhaseOutcomes {
    static final String TABLE = "coordkit_xa_outcome";

    /** The column for {@link io.coordkit.txn.spi.TxnFacts#value}. A table of releases 1 to 8 may lack it. */
    private static final String VALUE = "run_value";

    private final QualifiedTable table;
    private final boolean hasValue;

    /** For an operator's tool, which needs no values. */
    OnePhaseOutcomes(QualifiedTable table) {
        this(table, false);
    }

    private OnePhaseOutcomes(QualifiedTable table, boolean hasValue) {
        this.table = table;
        this.hasValue = hasValue;
    }

    static OnePhaseOutcomes open(OpenDatabase database) throws SQLException {
        TableState found = database.table(TABLE);
        found.lack(VALUE)
                .ifPresent(text -> LoggerFactory.getLogger(OnePhaseOutcomes.class)
                        .warn(
                                "One-phase commits in database '{}' are stored without their value, so the retry of a"
                                        + " commit with a value throws. {}",
                                database.name(),
                                text));
        return new OnePhaseOutcomes(found.table(), found.has(VALUE));
    }

    /** Stores a commit. Returns false if this database already has an outcome for the transaction. */
    boolean commit(Statements sql, String gid, String value) throws SQLException {
        return insert(sql, gid, true, "", hasValue ? List.of(value) : List.of());
    }

    /** Returns the value of the transaction's commit, which is an empty text if none was stored. */
    Optional<String> committedValue(Statements sql, String gid) throws SQLException {
        return sql.first(
                row -> Objects.requireNonNullElse(row.getString(1), ""),
                "SELECT " + (hasValue ? VALUE : "'" + LogRules.UNSTORED_VALUE + "'") + " FROM " + table
                        + " WHERE gid = ? AND committed = 1",
                gid);
    }

    /**
     * Stores an abort, unless this database already has an outcome for the transaction. Returns the outcome. If a
     * commit is under way, waits for it.
     */
    TxnStatus abort(Statements sql, String gid, String reason) throws SQLException {
        String shortened = Decision.abort(reason).reason();
        try {
            insert(sql, gid, false, shortened, List.of());
        } catch (SQLException e) {
            if (SqlFailureKind.of(e) != SqlFailureKind.UNSTORABLE_TEXT) {
                throw e;
            }
            insert(sql, gid, false, shortened.replaceAll("[^\\p{ASCII}]", "?"), List.of());
        }
        return find(sql, gid)
                .orElseThrow(() ->
                        new SQLException("The outcome of transaction '" + gid + "' was deleted while it was read"));
    }

    /** @param value empty to leave its column out */
    private boolean insert(Statements sql, String gid, boolean committed, String reason, List<String> value)
            throws SQLException {
        try {
            sql.update(
                    "INSERT INTO " + table + " (gid, committed, reason, decided_ms"
                            + (value.isEmpty() ? "" : ", " + VALUE) + ") VALUES (?, ?, ?, "
                            + sql.dialect().nowMillis() + (value.isEmpty() ? ")" : ", ?)"),
                    gid,
                    committed ? 1 : 0,
                    reason,
                    value);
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
