package io.coordkit.txn.tcc;

import io.coordkit.internal.sql.CountedRows;
import io.coordkit.internal.sql.QualifiedTable;
import io.coordkit.internal.sql.Statements;
import io.coordkit.txn.Payload;
import io.coordkit.txn.spi.BranchCall;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** The SQL statements on the guard table. All of them run inside the participant's local transaction. */
final class TccGuardTable {
    static final String NAME = "coordkit_tcc_guard";

    /**
     * A row in doubt has this value as the time of its last change. So the row never becomes old, and no process
     * deletes it.
     */
    static final long NEVER = Long.MAX_VALUE;

    static final List<String> KEY = List.of("gid", "branch");
    static final String ONE = " WHERE gid = ? AND branch = ?";

    private final TccGuardColumns layout;
    private final QualifiedTable table;
    private final String now;
    private final String participant;
    private final Duration retention;
    private final CountedRows rows;
    private final String end;
    private final String update;

    /**
     * @param participant the name of the participant that owns the rows
     * @param ttl how long after a try the participant asks for the outcome of the reservation
     * @param retention how long after its transaction's deadline the row of an ended branch stays at least
     */
    TccGuardTable(TccGuardColumns layout, String participant, Duration ttl, Duration retention) {
        this.layout = layout;
        this.table = layout.table();
        this.now = layout.dialect().nowMillis();
        this.participant = participant;
        this.retention = retention;
        String due = "CASE WHEN ? = " + TccGuardRow.State.TRIED.code + " THEN " + now + " + " + ttl.toMillis() + " END";
        rows = new CountedRows(
                table,
                KEY,
                "seen",
                "INSERT INTO " + table + " (state, epoch, payload, home, coordinator, deadline_ms, due_ms, gid, branch,"
                        + " participant, payload_hash, inquiries, seen, updated_ms" + layout.ifSentName(", sent_name")
                        + ") VALUES (?, ?, ?, ?, ?, ?, " + due
                        + ", ?, ?, ?, ?, 0, 1, " + now + layout.ifSentName(", ?") + ")");
        end = "UPDATE " + table + " SET state = ?, epoch = ?, payload = NULL, due_ms = NULL, updated_ms = " + now + ONE
                + " AND state = " + TccGuardRow.State.TRIED.code
                + " AND epoch <= ? AND home = ? AND coordinator = ? AND participant = ? AND payload_hash = ?"
                + layout.ifSentName(" AND sent_name = ?");
        update = "UPDATE " + table + " SET state = ?, epoch = ?, payload = ?, home = ?, coordinator = ?,"
                + " deadline_ms = ?, due_ms = " + due + ", updated_ms = " + now + ONE;
    }

    /** Stores the result of the try that has just inserted the branch's row. */
    void storeResult(Statements sql, BranchCall call, Payload result) throws SQLException {
        sql.update("UPDATE " + table + " SET result = ?" + ONE, result.toByteArray(), call.gid(), call.branch());
    }

    /**
     * Reads the result of a branch whose row this transaction has changed. Empty if the try stored none, which is not
     * the same as a result of zero bytes.
     */
    Optional<Payload> result(Statements sql, BranchCall call) throws SQLException {
        return sql.one(
                row -> Optional.ofNullable(row.getBytes(1)).map(Payload::of),
                "SELECT result FROM " + table + ONE + " FOR UPDATE",
                call.gid(),
                call.branch());
    }

    /**
     * Inserts the branch's row with that state. If the row already exists, only increases its counter {@code seen}.
     *
     * @return true if the row is new; false if it exists, or if only its counter can tell
     */
    boolean insert(Statements sql, BranchCall call, TccGuardRow.State state) throws SQLException {
        List<@Nullable Object> arguments = new ArrayList<>(values(call, state));
        arguments.addAll(fixedValues(call));
        return sql.dialect().insertOrCount(sql, rows, List.of(call.gid(), call.branch()), arguments);
    }

    /** Reads the row after {@link #insert}. */
    TccGuardRow existing(Statements sql, BranchCall call) throws SQLException {
        return find(sql, call).orElseThrow(() -> new IllegalStateException("guard row of " + call + " vanished"));
    }

    /**
     * Gives the row that state, if the same coordinator has tried the branch with the same values. In all other cases,
     * {@link TccGuardRow#admit} must decide.
     *
     * @return whether the row has changed
     */
    boolean endTried(Statements sql, BranchCall call, TccGuardRow.State state) throws SQLException {
        long epoch = call.epoch();
        List<String> origin = List.of(call.origin().home(), call.origin().coordinator());
        return sql.update(end, state.code, epoch, call.gid(), call.branch(), epoch, origin, fixedValues(call)) == 1;
    }

    /**
     * Reads the branch's row, and locks it until the transaction ends. A read without a lock is not enough: at the
     * isolation level REPEATABLE READ, it shows the table as it was when the transaction began.
     */
    Optional<TccGuardRow> find(Statements sql, BranchCall call) throws SQLException {
        return sql.first(
                row -> TccGuardRow.of(row, layout, call, participant),
                "SELECT " + TccGuardRow.columns(layout) + " FROM " + table + ONE + " FOR UPDATE",
                call.gid(),
                call.branch());
    }

    /** Whether the call's transaction is so old that the row of its ended branch may have been deleted. */
    boolean mayBeDeleted(Statements sql, BranchCall call) throws SQLException {
        return call.deadline().plus(retention).toEpochMilli() < sql.one(row -> row.getLong(1), "SELECT " + now);
    }

    void write(Statements sql, BranchCall call, TccGuardRow.State state) throws SQLException {
        sql.update(update, values(call, state));
    }

    /**
     * Marks the branch as in doubt, or removes the mark. Processes of Coordkit's first release do not know this mark,
     * and delete all rows of ended branches that are old enough. So the time of a marked row is set to {@link #NEVER}.
     *
     * @return false if there was no mark to remove, or no row
     */
    boolean doubt(Statements sql, BranchCall call, boolean inDoubt) throws SQLException {
        String change = inDoubt
                ? "state = state + " + TccGuardRow.DOUBT + ", updated_ms = " + NEVER
                : "state = state - " + TccGuardRow.DOUBT + ", updated_ms = " + now;
        String before = inDoubt ? "" : " AND state > " + TccGuardRow.DOUBT;
        return sql.update("UPDATE " + table + " SET " + change + ONE + before, call.gid(), call.branch()) == 1;
    }

    /**
     * The values that only the insert writes. A repeated try does not add a missing name, because the commit may have
     * the name of the first try.
     */
    private List<String> fixedValues(BranchCall call) {
        String hash = call.payload().sha256();
        return layout.hasSentName() ? List.of(participant, hash, call.participant()) : List.of(participant, hash);
    }

    /** The arguments of the update, which are also the first ones of the insert. */
    private static List<?> values(BranchCall call, TccGuardRow.State state) {
        // An ended branch needs no payload: the hash is enough to recognise a different one.
        byte @Nullable [] payload =
                state == TccGuardRow.State.TRIED ? call.payload().toByteArray() : null;
        return Arrays.asList(
                state.code,
                call.epoch(),
                payload,
                call.origin().home(),
                call.origin().coordinator(),
                call.deadline().toEpochMilli(),
                state.code,
                call.gid(),
                call.branch());
    }
}
