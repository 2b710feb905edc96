package io.coordkit.txn.core.internal.sql;

import io.coordkit.internal.sql.Dialect;
import io.coordkit.internal.sql.OldRows;
import io.coordkit.internal.sql.QualifiedTable;
import io.coordkit.internal.sql.RowUpdate;
import io.coordkit.internal.sql.SqlFailureKind;
import io.coordkit.internal.sql.StatementSetting;
import io.coordkit.internal.sql.Statements;
import io.coordkit.jdbc.internal.SqlSession;
import io.coordkit.txn.AbortCode;
import io.coordkit.txn.TxnState;
import io.coordkit.txn.TxnStatus;
import io.coordkit.txn.core.internal.BranchCodec;
import io.coordkit.txn.core.internal.LogLocation;
import io.coordkit.txn.core.internal.LogRules;
import io.coordkit.txn.core.internal.StateCodes;
import io.coordkit.txn.spi.TxnFacts;
import io.coordkit.txn.spi.TxnProposal;
import io.coordkit.txn.spi.TxnRecord;
import java.sql.SQLException;
import java.sql.SQLTimeoutException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.StringJoiner;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Runs the SQL statements on the transaction log's table of decisions. Each write is a single statement, so it takes
 * one round trip and one commit. Its WHERE clause and the primary key make it atomic.
 */
public final class LogTable {
    public static final String NAME = LogLocation.TABLE;

    private static final Duration SHORT_WAIT = Duration.ofSeconds(1);
    private static final Duration SHARED_WAIT = Duration.ofMillis(250);

    private final Dialect dialect;
    private final QualifiedTable table;
    private final boolean hasFacts;
    private final boolean hasValue;
    private final StatementSetting role;
    private final String now;
    private final String insert;
    private final String briefInsert;
    private final String insertAfterWork;
    private final String insertInBranch;
    private final String insertForCaller;

    /**
     * Prepares the statements.
     *
     * @param hasFacts whether the table has the {@link LogRow#FACTS}
     * @param hasValue whether it also has the {@link LogRow#VALUE}
     * @param role the role that may write to the table; local work may have chosen another one
     */
    public LogTable(Dialect dialect, QualifiedTable table, boolean hasFacts, boolean hasValue, StatementSetting role) {
        this.role = role;
        this.dialect = dialect;
        this.table = table;
        this.hasFacts = hasFacts;
        this.hasValue = hasValue;
        now = dialect.nowMillis();
        insert = insertInto(false) + unlessLate(now);
        briefInsert = insertInto(true) + unlessLate(now);
        insertAfterWork = insertInto(false) + unlessLate(dialect.nowMillisAfterWork());
        insertForCaller = insertAfterWork + dialect.unlessDuplicate();
        insertInBranch = dialect.identityExpression()
                .map(identity -> insertAfterWork + " AND ? = " + identity)
                .orElse(insertInto(false) + " SELECT " + row(now) + " FROM DUAL WHERE ? > " + now);
    }

    /** {@code VALUES} can have no condition. So after the deadline, this query returns two rows, which is an error. */
    private String nowIfInTime() {
        return "(SELECT " + now + " FROM (SELECT 1 AS n UNION ALL SELECT 2) too_late WHERE n = 1 OR ? <= " + now + ")";
    }

    private String unlessLate(String time) {
        return " SELECT " + row(time) + " FROM (SELECT 1 AS n) one_row WHERE ? > " + time;
    }

    /** @param isBrief whether the insert waits only 1 s for a locked table */
    private String insertInto(boolean isBrief) {
        return (isBrief ? dialect.waitingForTable("INSERT", SHORT_WAIT) : "INSERT") + into();
    }

    /**
     * Whether a dump that locks this table may be waiting for a prepared branch, which waits for this decision. Such a
     * decision must not wait for the dump. All others simply wait. Never true on a server whose dumps lock no tables.
     */
    public boolean mayBlockDump(TxnFacts facts) {
        return facts.kind().equals(LogRules.TWO_PHASE) && !briefInsert.equals(insert);
    }

    private String into() {
        return " INTO " + table
                + " (decided_ms, gid, format, state, epoch, coordinator, reason, deadline_ms,"
                + " attention, note, branches" + (hasFacts ? ", " + LogRow.FACTS : "")
                + (hasValue ? ", " + LogRow.VALUE : "") + ")";
    }

    /** The expressions for a new row. Its arguments are the {@link #values}. */
    private String row(String time) {
        return time + ", ?, " + LogRow.FORMAT + ", ?, 1, ?, ?, ?, 0, '', ?" + (hasFacts ? ", ?, ?, ?, ?" : "")
                + (hasValue ? ", ?" : "");
    }

    /**
     * Inserts several commits in one statement, and so all of them or none. Fails if a deadline has passed, or if a gid
     * is decided. Also fails if a gid is being decided by a transaction that does not end soon.
     *
     * <p>The first row's time checks the earliest deadline. A {@code SELECT} with {@code UNION} could have a condition. But
     * MariaDB may then take the branches for a text, and change their bytes.
     *
     * @param commits sorted by gid, so that two such inserts cannot deadlock
     * @param facts those of each commit
     */
    int insertAll(SqlSession session, List<TxnRecord> commits, List<TxnFacts> facts) throws SQLException {
        long earliest = commits.stream()
                .mapToLong(commit -> commit.deadline().toEpochMilli())
                .min()
                .orElseThrow();
        StringJoiner statement =
                new StringJoiner("), (", insertInto(facts.stream().anyMatch(this::mayBlockDump)) + " VALUES (", ")");
        List<@Nullable Object> arguments = new ArrayList<>(List.of(earliest));
        for (int i = 0; i < commits.size(); i++) {
            statement.add(row(i == 0 ? nowIfInTime() : now));
            arguments.addAll(values(commits.get(i), facts.get(i)));
        }
        return session.waitingAtMost(SHARED_WAIT, () -> session.update(statement.toString(), arguments));
    }

    /** Whether {@link #insertAll} has failed because a gid is decided, or because a deadline has passed. */
    static boolean hasRejectedAll(Exception failure) {
        return SqlFailureKind.of(failure) == SqlFailureKind.DUPLICATE_KEY
                || (failure instanceof SQLException sql && "21000".equals(sql.getSQLState())); // more than one row
    }

    private List<@Nullable Object> values(TxnRecord entry, TxnFacts facts) {
        List<@Nullable Object> values = new ArrayList<>(List.of(
                entry.gid(),
                StateCodes.code(entry.state()),
                entry.coordinator(),
                entry.reason(),
                entry.deadline().toEpochMilli(),
                BranchCodec.encode(entry.branches())));
        TxnFacts kept = LogRules.kept(entry, facts);
        if (hasFacts) {
            values.addAll(LogRow.values(kept));
        }
        if (hasValue) {
            values.add(kept.value().isEmpty() ? null : kept.value());
        }
        return values;
    }

    public TxnRecord decide(SqlSession session, TxnProposal proposal, TxnFacts facts) throws SQLException {
        return decide(session, proposal, facts, mayBlockDump(facts) ? briefInsert : insert);
    }

    private TxnRecord decide(SqlSession session, TxnProposal proposal, TxnFacts facts, String statement)
            throws SQLException {
        String reason = proposal.decision().reason();
        return withStorable(
                reason,
                text -> write(session, text.equals(reason) ? proposal : proposal.aborting(text), facts, statement));
    }

    private TxnRecord write(SqlSession session, TxnProposal proposal, TxnFacts facts, String statement)
            throws SQLException {
        try {
            TxnRecord mine = LogRules.newRecord(proposal);
            return insert(session, mine, facts, statement) ? mine : decideTooLate(session, proposal, facts);
        } catch (SQLException e) {
            if (SqlFailureKind.of(e) != SqlFailureKind.DUPLICATE_KEY) {
                throw e;
            }
            // A locking read: the existing row may be newer than the snapshot of a plain read.
            return lock(session, proposal.gid()).orElseThrow(() -> e);
        }
    }

    Optional<TxnRecord> lock(Statements sql, String gid) throws SQLException {
        return sql.first(LogRow::record, select(LogRow.RECORD) + " FOR UPDATE", gid);
    }

    /** Writes a text. */
    @FunctionalInterface
    interface TextWrite<T> {
        T run(String text) throws SQLException;
    }

    /** A text never decides an outcome. If the database's encoding cannot store it, only its ASCII is written. */
    static <T> T withStorable(String text, TextWrite<T> write) throws SQLException {
        try {
            return write.run(text);
        } catch (SQLException e) {
            if (SqlFailureKind.of(e) != SqlFailureKind.UNSTORABLE_TEXT) {
                throw e;
            }
            return write.run(text.replaceAll("[^\\x01-\\x7e]", "?"));
        }
    }

    /**
     * Returns the entry of a transaction. If there is none and the coordinator cannot decide any more, writes the
     * abort.
     *
     * @return empty if the transaction may still be decided
     */
    public Optional<TxnRecord> resolve(SqlSession session, TxnProposal abort, LeaseTable leases) throws SQLException {
        Optional<TxnRecord> existing = find(session, abort.gid());
        if (existing.isPresent() || leases.canBeExpected(session, abort)) {
            return existing;
        }
        TxnFacts facts = TxnFacts.NONE.abortedBy(LogRules.inquired(abort, leases.now(session)), "");
        return Optional.of(session.waitingAtMost(SHORT_WAIT, () -> decide(session, abort, facts, briefInsert)));
    }

    TxnRecord decideTooLate(SqlSession session, TxnProposal commit, TxnFacts facts) throws SQLException {
        return decide(session, commit.aborting(LogRules.TOO_LATE), facts.abortedBy(AbortCode.TIMED_OUT, ""));
    }

    Dialect dialect() {
        return dialect;
    }

    /** Inserts a commit as the last statement of {@link LocalWorkAttempt}. Returns false after its deadline. */
    boolean insertAfterWork(Statements sql, TxnRecord commit, TxnFacts facts) throws SQLException {
        return sql.sendingFirst(role, () -> insert(sql, commit, facts, insertAfterWork));
    }

    /**
     * As {@link #insertAfterWork}, but collects the votes first. Waits for a locked table until the deadline. A locking read
     * of no rows takes the table's lock for the rest of the transaction, and starts no snapshot.
     */
    boolean insertAfterVotes(Statements sql, TxnRecord commit, TxnFacts facts, LastVotes votes) throws SQLException {
        try {
            if (votes.locksLog()) {
                String select = dialect.waitingForTable("SELECT", votes.timeLeft());
                sql.list(row -> true, select + " 1 FROM " + table + " WHERE 1 = 0 FOR UPDATE");
            }
            votes.collect();
            String statement = dialect.waitingForTable("INSERT", votes.timeLeft())
                    + into()
                    + unlessLate(dialect.nowMillisAfterWork());
            return sql.sendingFirst(role, () -> insert(sql, commit, facts, statement));
        } catch (SQLException e) {
            if (e instanceof SQLTimeoutException || SqlFailureKind.of(e) == SqlFailureKind.LOCK_TIMEOUT) {
                throw votes.logIsLocked(e);
            }
            throw e;
        }
    }

    /** Inserts a commit in the caller's transaction. Returns false after its deadline, or if the gid is decided. */
    boolean insertForCaller(Statements sql, TxnRecord commit, TxnFacts facts) throws SQLException {
        try {
            return insert(sql, commit, facts, insertForCaller);
        } catch (SQLException e) {
            if (SqlFailureKind.of(e) != SqlFailureKind.DUPLICATE_KEY) {
                throw e;
            }
            return false;
        }
    }

    /** Returns the insert of a commit by a branch. It writes no row after the deadline, or on PostgreSQL in another database. */
    public RowUpdate insertInBranch(TxnRecord commit, TxnFacts facts, LogLocation location) {
        List<@Nullable Object> arguments = values(commit, facts);
        arguments.add(commit.deadline().toEpochMilli());
        if (dialect.identityExpression().isPresent()) {
            arguments.add(location.database());
        }
        return new RowUpdate(insertInBranch, arguments);
    }

    /** Returns false if the decision is a commit after its deadline; nothing is then written. */
    private boolean insert(Statements sql, TxnRecord entry, TxnFacts facts, String statement) throws SQLException {
        long deadline = entry.state().isCommit() ? entry.deadline().toEpochMilli() : Long.MAX_VALUE;
        return sql.update(statement, values(entry, facts), deadline) == 1;
    }

    /** Removes the note of {@link #noteFailures}, because a commit with a note is never purged. */
    public int finish(Statements sql, List<String> gids) throws SQLException {
        // Sorted, so that two coordinators lock the same rows in the same order.
        // Without "+ 0", the database prefers the index on the state, and reads all unfinished transactions.
        int finished = sql.update(
                "UPDATE " + table + " SET state = state + 2, note = CASE WHEN attention = 0 THEN '' ELSE note END"
                        + " WHERE gid IN (" + Statements.marks(gids)
                        + ") AND state + 0 IN (1, 2)",
                gids.stream().sorted().toList());
        return replicatedIfNone(sql, gids, finished);
    }

    /** An update that changes no row waits for no standby, although it may have found its own cancelled attempt. */
    private int replicatedIfNone(Statements sql, List<String> gids, int changed) throws SQLException {
        if (changed == 0 && !dialect.onceReplicated().isEmpty()) {
            String rows = "SELECT 1 FROM " + table + " WHERE gid IN (" + Statements.marks(gids) + ")";
            sql.list(row -> true, rows + dialect.onceReplicated(), gids);
        }
        return changed;
    }

    private String select(String columns) {
        return "SELECT " + columns + " FROM " + table + " WHERE gid = ?";
    }

    public Optional<TxnRecord> find(SqlSession sql, String gid) throws SQLException {
        return replicated(sql, gid, sql.first(LogRow::record, select(LogRow.RECORD), gid), TxnRecord::state);
    }

    public Optional<TxnStatus> status(SqlSession sql, String gid) throws SQLException {
        return replicated(sql, gid, sql.first(LogRow::status, select(LogRow.STATUS), gid), TxnStatus::state);
    }

    /**
     * Returns a decision only when it would survive a failover. Its own commit may have been cancelled while it waited
     * for a standby. Nobody has to wait for a finished transaction, because its decision was confirmed before.
     */
    private <T> Optional<T> replicated(SqlSession sql, String gid, Optional<T> found, Function<T, TxnState> state)
            throws SQLException {
        if (!dialect.onceReplicated().isEmpty()
                && found.map(state).filter(each -> !each.isFinished()).isPresent()) {
            sql.waitingAtMost(SHORT_WAIT, () -> sql.list(row -> true, select("1") + dialect.onceReplicated(), gid));
        }
        return found;
    }

    public Optional<TxnFacts> facts(Statements sql, String gid) throws SQLException {
        if (hasValue) {
            return sql.first(LogRow::factsWithValue, select(LogRow.FACTS + ", " + LogRow.VALUE), gid);
        }
        Optional<TxnFacts> others = hasFacts
                ? sql.first(LogRow::facts, select(LogRow.FACTS), gid)
                : sql.first(row -> TxnFacts.NONE, select("gid"), gid);
        return others.map(facts -> facts.withValue(LogRules.UNSTORED_VALUE));
    }

    public List<TxnStatus> unfinished(Statements sql, int limit) throws SQLException {
        return list(sql, "state < 3", List.of(), limit);
    }

    public List<TxnStatus> list(Statements sql, Set<TxnState> states, Duration minAge, int limit) throws SQLException {
        String codes = states.stream()
                .map(state -> Integer.toString(StateCodes.code(state)))
                .sorted()
                .collect(Collectors.joining(", "));
        return list(
                sql, "state IN (" + codes + ") AND decided_ms <= " + now + " - ?", List.of(minAge.toMillis()), limit);
    }

    private List<TxnStatus> list(Statements sql, String which, List<?> arguments, int limit) throws SQLException {
        return sql.list(
                LogRow::status,
                "SELECT " + LogRow.STATUS + " FROM " + table + " WHERE " + which + " ORDER BY decided_ms, gid LIMIT ?",
                arguments,
                limit);
    }

    public int needAttention(Statements sql, String gid, String note) throws SQLException {
        return withStorable(note, text -> changeUnfinished(sql, "attention = 1", gid, text));
    }

    /** Stores a note without a mark, unless the transaction has been marked, finished or taken over. */
    int noteFailures(Statements sql, TxnRecord transaction, String note) throws SQLException {
        String update = "UPDATE " + table
                + " SET note = ? WHERE gid = ? AND epoch = ? AND attention = 0 AND state + 0 IN (1, 2)";
        return withStorable(note, text -> sql.update(update, text, transaction.gid(), transaction.epoch()));
    }

    public int finishByHand(Statements sql, String gid, String note) throws SQLException {
        return withStorable(note, text -> finishExactly(sql, gid, text));
    }

    /** As {@link #finishByHand}, but fails if the database cannot store the note. */
    int finishExactly(Statements sql, String gid, String note) throws SQLException {
        return changeUnfinished(sql, "state = state + 2, attention = 0", gid, note);
    }

    private int changeUnfinished(Statements sql, String change, String gid, String note) throws SQLException {
        String update = "UPDATE " + table + " SET " + change + ", note = ? WHERE gid = ? AND state IN (1, 2)";
        return replicatedIfNone(sql, List.of(gid), sql.update(update, note, gid));
    }

    public int purge(Statements sql, Duration retention, int limit) throws SQLException {
        int aborted = old("state = 4", retention).deleteSome(sql, limit);
        return aborted == limit
                ? limit
                : aborted + old("state = 3 AND note = ''", retention).deleteSome(sql, limit - aborted);
    }

    /** The table's index has the order of time only within one state. */
    private OldRows old(String ofOneState, Duration retention) {
        String old = ofOneState + " AND decided_ms < " + now + " - ? AND deadline_ms < " + now;
        return new OldRows(table, List.of("gid"), old, List.of(retention.toMillis())).oldestFirst("decided_ms");
    }
}
