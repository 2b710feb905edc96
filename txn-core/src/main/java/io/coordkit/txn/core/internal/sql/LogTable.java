package io.coordkit.txn.core.internal.sql;

import io.coordkit.internal.OldRows;
import io.coordkit.sql.DatabaseKind;
import io.coordkit.sql.SqlErrors;
import io.coordkit.txn.AbortCode;
import io.coordkit.txn.TxnState;
import io.coordkit.txn.TxnStatus;
import io.coordkit.txn.core.BorrowedConnection;
import io.coordkit.txn.core.internal.BranchCodec;
import io.coordkit.txn.core.internal.LogRules;
import io.coordkit.txn.core.internal.StateCodes;
import io.coordkit.txn.spi.TransactionalLog.Work;
import io.coordkit.txn.spi.TransactionalLog.WorkFailedException;
import io.coordkit.txn.spi.TxnFacts;
import io.coordkit.txn.spi.TxnProposal;
import io.coordkit.txn.spi.TxnRecord;
import java.sql.SQLException;
import java.sql.SQLTransactionRollbackException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.jdbi.v3.core.Handle;
import org.jdbi.v3.core.JdbiException;
import org.jdbi.v3.core.statement.Update;

/**
 * Runs the SQL statements on the transaction log's table of decisions. Each write is a single statement, so it takes
 * one round trip and one commit. Its WHERE clause and the primary key make it atomic.
 */
public final class LogTable {
    public static final String NAME = "coordkit_txn_log";

    private static final String ALL = "gid, format, state, epoch, coordinator, reason, deadline_ms, branches";

    private static final String STATUS = "gid, state, reason, decided_ms, attention, note";

    private final LogDialect dialect;
    private final boolean hasFacts;
    private final String now;
    private final String insert;
    private final String insertImpatiently;
    private final String insertAfterWork;
    private final OldRows oldRows;

    /** @param hasFacts whether the table has the {@link FactColumns} */
    public LogTable(DatabaseKind dialect, boolean hasFacts) {
        this.hasFacts = hasFacts;
        this.dialect = LogDialect.of(dialect);
        now = dialect.nowMillis();
        insert = insertFrom(this.dialect.oneRow(false), now);
        insertImpatiently = insertFrom(this.dialect.oneRow(true), now);
        insertAfterWork = insertFrom(this.dialect.oneRow(false), this.dialect.nowAfterWork(now));
        oldRows = new OldRows(dialect, NAME, "gid");
    }

    private String insertFrom(String oneRow, String time) {
        return "INSERT INTO " + NAME + " (gid, format, state, epoch, coordinator, reason, decided_ms, deadline_ms,"
                + " attention, note, branches" + (hasFacts ? ", " + FactColumns.NAMES : "")
                + ") SELECT :gid, :format, :state, 1, :coordinator, :reason, " + time + ", :deadline, 0, '', :branches"
                + (hasFacts ? ", :kind, :abortCode, :abortParticipant, :traceparent" : "")
                + " FROM " + oneRow + " WHERE :state <> " + StateCodes.COMMITTING + " OR :deadline > " + time;
    }

    public TxnRecord decide(Handle handle, TxnProposal proposal, TxnFacts facts) {
        return decide(handle, proposal, facts, insert);
    }

    private TxnRecord decide(Handle handle, TxnProposal proposal, TxnFacts facts, String statement) {
        try {
            TxnRecord mine = LogRules.newRecord(proposal);
            return insert(handle, mine, facts, statement) ? mine : decideTooLate(handle, proposal, facts);
        } catch (JdbiException e) {
            if (!SqlErrors.isDuplicateKey(e)) {
                throw e;
            }
            // A locking read: the existing row may be newer than the snapshot of a plain read.
            return find(handle, proposal.gid(), " FOR UPDATE").orElseThrow(() -> e);
        }
    }

    /**
     * Returns the entry of a transaction. If there is none and the coordinator cannot decide any more, writes the
     * abort.
     *
     * @return empty if the transaction may still be decided
     */
    public Optional<TxnRecord> resolve(Handle handle, TxnProposal abort, LeaseTable leases) {
        Optional<TxnRecord> existing = find(handle, abort.gid());
        if (existing.isPresent() || leases.canBeExpected(handle, abort)) {
            return existing;
        }
        AbortCode code = LogRules.inquired(abort, leases.now(handle));
        TxnFacts facts = TxnFacts.NONE.abortedBy(code, "");
        return Optional.of(dialect.impatiently(handle, () -> decide(handle, abort, facts, insertImpatiently)));
    }

    private TxnRecord decideTooLate(Handle handle, TxnProposal commit, TxnFacts facts) {
        return decide(handle, commit.aborting(LogRules.TOO_LATE), facts.abortedBy(AbortCode.TIMED_OUT, ""));
    }

    /**
     * Does the work and inserts the decision in one database transaction.
     *
     * @throws WorkFailedException if the work failed and was rolled back, and the cause was not a conflict with another
     *     transaction
     */
    public TxnRecord decide(Handle handle, TxnProposal commit, TxnFacts facts, Work work) throws SQLException {
        Optional<TxnRecord> existing = find(handle, commit.gid());
        if (existing.isPresent()) {
            return existing.get();
        }
        TxnRecord mine = LogRules.newRecord(commit);
        handle.begin();
        try {
            dialect.limitSilence(handle);
            carryOut(work, handle, commit.gid());
            if (insert(handle, mine, facts, insertAfterWork)) {
                handle.commit();
                return mine;
            }
        } catch (JdbiException e) {
            if (!SqlErrors.isDuplicateKey(e)) {
                throw e;
            }
        } finally {
            if (handle.isInTransaction()) {
                handle.rollback();
            }
            dialect.unlimitSilence(handle);
        }
        return decideTooLate(handle, commit, facts);
    }

    private static void carryOut(Work work, Handle handle, String gid) throws SQLException {
        BorrowedConnection lent = BorrowedConnection.of(handle.getConnection(), gid);
        try {
            work.run(lent.connection());
            lent.takeBack(); // comes first, because running statements may still roll back the transaction
            lent.requireWhole();
        } catch (RuntimeException | SQLException e) {
            if (SqlErrors.isContention(e)) {
                throw new SQLTransactionRollbackException(e.getMessage(), "40001", e);
            }
            throw new WorkFailedException(gid, e);
        } finally {
            lent.takeBack();
        }
    }

    /** @return false if the decision is a commit after its deadline; nothing is then written */
    private boolean insert(Handle handle, TxnRecord entry, TxnFacts facts, String statement) {
        Update row = handle.createUpdate(statement)
                .bind("gid", entry.gid())
                .bind("format", LogRow.FORMAT)
                .bind("state", StateCodes.code(entry.state()))
                .bind("coordinator", entry.coordinator())
                .bind("reason", entry.reason())
                .bind("deadline", entry.deadline().toEpochMilli())
                .bind("branches", BranchCodec.encode(entry.branches()));
        if (hasFacts) {
            TxnFacts kept = LogRules.kept(entry, facts);
            row.bind("kind", FactColumns.stored(kept.kind()))
                    .bind("abortCode", FactColumns.stored(kept.storedAbortCode()))
                    .bind("abortParticipant", FactColumns.stored(kept.abortParticipant()))
                    .bind("traceparent", FactColumns.stored(kept.traceparent()));
        }
        return row.execute() == 1;
    }

    public static void finish(Handle handle, List<String> gids) {
        // Sorted, so that two coordinators lock the same rows in the same order.
        handle.createUpdate("UPDATE " + NAME + " SET state = state + 2 WHERE gid IN (<gids>) AND state IN (1, 2)")
                .bindList("gids", gids.stream().sorted().toList())
                .execute();
    }

    public static Optional<TxnRecord> find(Handle handle, String gid) {
        return find(handle, gid, "");
    }

    private static Optional<TxnRecord> find(Handle handle, String gid, String lock) {
        return handle.createQuery("SELECT " + ALL + " FROM " + NAME + " WHERE gid = :gid" + lock)
                .bind("gid", gid)
                .map((rows, context) -> LogRow.record(rows))
                .findOne();
    }

    public Optional<TxnFacts> facts(Handle handle, String gid) {
        return handle.createQuery(
                        "SELECT " + (hasFacts ? FactColumns.NAMES : "gid") + " FROM " + NAME + " WHERE gid = :gid")
                .bind("gid", gid)
                .map((rows, context) -> hasFacts ? FactColumns.read(rows) : TxnFacts.NONE)
                .findOne();
    }

    public static Optional<TxnStatus> status(Handle handle, String gid) {
        return handle.createQuery("SELECT " + STATUS + " FROM " + NAME + " WHERE gid = :gid")
                .bind("gid", gid)
                .map((rows, context) -> LogRow.status(rows))
                .findOne();
    }

    public static List<TxnStatus> unfinished(Handle handle, int limit) {
        return handle.createQuery(
                        "SELECT " + STATUS + " FROM " + NAME + " WHERE state < 3 ORDER BY decided_ms, gid LIMIT :limit")
                .bind("limit", limit)
                .map((rows, context) -> LogRow.status(rows))
                .list();
    }

    public List<TxnStatus> list(Handle handle, Set<TxnState> states, Duration minAge, int limit) {
        return handle.createQuery("SELECT " + STATUS + " FROM " + NAME + " WHERE state IN (<states>) AND decided_ms <= "
                        + now + " - :age ORDER BY decided_ms, gid LIMIT :limit")
                .bindList(
                        "states", states.stream().map(StateCodes::code).sorted().toList())
                .bind("age", minAge.toMillis())
                .bind("limit", limit)
                .map((rows, context) -> LogRow.status(rows))
                .list();
    }

    public static void needAttention(Handle handle, String gid, String note) {
        handle.createUpdate("UPDATE " + NAME + " SET attention = 1, note = :note WHERE gid = :gid AND state IN (1, 2)")
                .bind("gid", gid)
                .bind("note", note)
                .execute();
    }

    public static void finishByHand(Handle handle, String gid, String note) {
        handle.createUpdate("UPDATE " + NAME
                        + " SET state = state + 2, attention = 0, note = :note WHERE gid = :gid AND state IN (1, 2)")
                .bind("gid", gid)
                .bind("note", note)
                .execute();
    }

    public int purge(Handle handle, Duration retention, int limit) throws SQLException {
        String old =
                "(state = 4 OR (state = 3 AND note = '')) AND decided_ms < " + now + " - ? AND deadline_ms < " + now;
        return oldRows.deleteSome(handle.getConnection(), limit, old, retention.toMillis());
    }
}
