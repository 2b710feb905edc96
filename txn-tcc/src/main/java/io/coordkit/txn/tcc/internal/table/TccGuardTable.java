package io.coordkit.txn.tcc.internal.table;

import io.coordkit.internal.sql.CountedRows;
import io.coordkit.internal.sql.QualifiedTable;
import io.coordkit.internal.sql.RowUpdate;
import io.coordkit.internal.sql.Statements;
import io.coordkit.jdbc.internal.runner.LocalTransaction;
import io.coordkit.txn.Payload;
import io.coordkit.txn.RefusedException;
import io.coordkit.txn.spi.BranchCall;
import io.coordkit.txn.spi.BranchReply.Code;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.SQLFeatureNotSupportedException;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The SQL statements on the guard table. All of them run inside the participant's local transaction. */
public final class TccGuardTable {
    private static final Logger log = LoggerFactory.getLogger(TccGuardTable.class);

    public static final String NAME = "coordkit_tcc_guard";

    /**
     * A row in doubt has this value as the time of its last change. So the row never becomes old, and no process
     * deletes it.
     */
    public static final long NEVER = Long.MAX_VALUE;

    public static final List<String> KEY = List.of("gid", "branch");
    public static final String ONE = " WHERE gid = ? AND branch = ?";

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
    public TccGuardTable(TccGuardColumns layout, String participant, Duration ttl, Duration retention) {
        this.layout = layout;
        this.table = layout.table();
        this.now = layout.dialect().nowMillis();
        this.participant = participant;
        this.retention = retention;
        String isTried = "CASE WHEN ? = " + TccGuardRow.State.TRIED.code;
        String thenDue = " THEN " + now + " + " + ttl.toMillis() + " END";
        rows = new CountedRows(
                table,
                KEY,
                "seen",
                "INSERT INTO " + table + " (state, epoch, payload, home, coordinator, deadline_ms, due_ms, gid, branch,"
                        + " participant, payload_hash, inquiries, seen, updated_ms, sent_name"
                        + ") VALUES (?, ?, ?, ?, ?, ?, " + isTried + thenDue + ", ?, ?, ?, ?, 0, 1, " + now + ", ?)");
        end = "UPDATE " + table + " SET state = ?, epoch = ?, payload = NULL, due_ms = NULL, updated_ms = " + now + ONE
                + " AND state = " + TccGuardRow.State.TRIED.code
                + " AND epoch <= ? AND home = ? AND coordinator = ? AND participant = ? AND payload_hash = ?"
                + " AND sent_name = ? AND NOT " + BranchNotes.HAS_CHILDREN;
        update = "UPDATE " + table + " SET state = ?, epoch = ?, payload = ?, home = ?, coordinator = ?,"
                + " deadline_ms = ?, due_ms = " + isTried + " OR " + BranchNotes.HAS_CHILDREN + thenDue
                + ", updated_ms = " + now + ONE;
    }

    /** Stores the result of the try that has just inserted the branch's row. */
    public void storeResult(LocalTransaction local, BranchCall call, Payload result) {
        List<Object> arguments = List.of(result.toByteArray(), call.gid(), call.branch());
        local.writeLast(new RowUpdate("UPDATE " + table + " SET result = ?" + ONE, arguments), () -> vanished(call));
    }

    /**
     * The stored result of a try, with the notes of its branch.
     *
     * @param bytes empty if the try stored no result, which is not the same as a result of zero bytes
     */
    public record Result(Optional<Payload> bytes, BranchNotes notes) {}

    /** Reads the result of a branch whose row this transaction has changed. */
    public Result result(Statements sql, BranchCall call) throws SQLException {
        return sql.one(
                this::result, "SELECT result, notes FROM " + table + ONE + " FOR UPDATE", call.gid(), call.branch());
    }

    /**
     * As {@link #result(Statements, BranchCall)}, for several branches in one round trip. On MySQL, a read without a lock
     * would begin the transaction's snapshot. The business logic would then see old data even after its own locks.
     */
    public Map<BranchKey, Result> results(Statements sql, List<BranchCall> calls) throws SQLException {
        String one = "SELECT * FROM (SELECT gid, branch, result, notes FROM " + table + ONE + " FOR UPDATE) one_row";
        return sql
                .list(
                        row -> Map.entry(BranchKey.of(row), result(row)),
                        String.join(" UNION ALL ", Collections.nCopies(calls.size(), one)),
                        calls.stream()
                                .flatMap(call -> BranchKey.of(call).values().stream())
                                .toList())
                .stream()
                .collect(Collectors.toMap(Map.Entry::getKey, Map.Entry::getValue));
    }

    private Result result(ResultSet row) throws SQLException {
        return new Result(Optional.ofNullable(row.getBytes("result")).map(Payload::of), layout.notes(row));
    }

    /**
     * Inserts the branch's row with that state. If the row already exists, only increases its counter {@code seen}.
     *
     * @return true if the row is new; false if it exists, or if only its counter can tell
     */
    public boolean insert(Statements sql, BranchCall call, TccGuardRow.State state) throws SQLException {
        List<@Nullable Object> arguments = new ArrayList<>(values(call, state));
        arguments.addAll(fixedValues(call));
        return sql.dialect().insertOrCount(sql, rows, List.of(call.gid(), call.branch()), arguments);
    }

    /** Reads the row after {@link #insert}. */
    public TccGuardRow existing(Statements sql, BranchCall call) throws SQLException {
        return find(sql, call).orElseThrow(() -> vanished(call));
    }

    private static IllegalStateException vanished(BranchCall call) {
        return new IllegalStateException("guard row of " + call + " vanished");
    }

    /**
     * Gives the row that state, if the same coordinator has tried the branch with the same values, and it has no
     * children. In all other cases, {@link TccGuardRow#admit} must decide.
     *
     * @param readsResult false to leave the columns alone, and return a result without bytes
     * @return the result of the try; empty if the row has not changed
     */
    public Optional<Result> endTried(Statements sql, BranchCall call, TccGuardRow.State state, boolean readsResult)
            throws SQLException {
        List<Object> values = endValues(call, state);
        if (readsResult && sql.dialect().returnsUpdatedRows()) {
            return sql.first(this::result, end + " RETURNING result, notes", values);
        }
        if (sql.update(end, values) != 1) {
            return Optional.empty();
        }
        return Optional.of(readsResult ? result(sql, call) : new Result(Optional.empty(), BranchNotes.read(null)));
    }

    /**
     * As {@link #endTried}, for several confirms. A batch finds each row by its key. For one statement with many keys, the
     * database may choose to read the whole table, and MySQL would then lock all of it.
     *
     * @return whether all rows have changed
     */
    public boolean confirmTried(Statements sql, List<BranchCall> calls) throws SQLException {
        int[] counts = sql.updateEach(
                end,
                calls.stream()
                        .map(call -> endValues(call, TccGuardRow.State.CONFIRMED))
                        .toList());
        if (counts[0] == Statement.SUCCESS_NO_INFO) {
            throw new SQLFeatureNotSupportedException(
                    "The driver does not count the rows of a batch. Add useBulkStmts=false to the URL of MariaDB");
        }
        return Arrays.stream(counts).allMatch(count -> count == 1);
    }

    private List<Object> endValues(BranchCall call, TccGuardRow.State state) {
        List<Object> values = new ArrayList<>(List.of(
                state.code,
                call.epoch(),
                call.gid(),
                call.branch(),
                call.epoch(),
                call.origin().home(),
                call.origin().coordinator()));
        values.addAll(fixedValues(call));
        return values;
    }

    /**
     * Reads the branch's row, and locks it until the transaction ends. A read without a lock is not enough: at the
     * isolation level REPEATABLE READ, it shows the table as it was when the transaction began.
     */
    public Optional<TccGuardRow> find(Statements sql, BranchCall call) throws SQLException {
        return sql.first(
                row -> TccGuardRow.of(row, layout, call, participant),
                "SELECT " + TccGuardRow.COLUMNS + " FROM " + table + ONE + " FOR UPDATE",
                call.gid(),
                call.branch());
    }

    /** As {@link #find}, but refuses the call if there is no row, unless that may have been deleted. */
    public Optional<TccGuardRow> findToConfirm(Statements sql, BranchCall call) throws SQLException {
        Optional<TccGuardRow> row = find(sql, call);
        if (row.isEmpty()) {
            requireDeleted(sql, call);
        }
        return row;
    }

    /** Refuses a confirm that has found no row, unless the row may have been deleted. */
    public void requireDeleted(Statements sql, BranchCall call) throws SQLException {
        if (!mayBeDeleted(sql, call)) {
            throw new RefusedException(Code.WRONG_STATE, call + " found no try to confirm");
        }
        log.warn(
                "{} succeeds without proof: its transaction is older than the retention, so the branch was"
                        + " confirmed before and its row deleted",
                call);
    }

    /** Whether the call's transaction is so old that the row of its ended branch may have been deleted. */
    public boolean mayBeDeleted(Statements sql, BranchCall call) throws SQLException {
        return call.deadline().plus(retention).toEpochMilli() < sql.one(row -> row.getLong(1), "SELECT " + now);
    }

    public void write(Statements sql, BranchCall call, TccGuardRow.State state) throws SQLException {
        sql.update(update, values(call, state));
    }

    /**
     * Marks the branch as in doubt, or removes the mark. The time of a marked row is stored as {@link #NEVER}, so the
     * row is never old enough to be deleted.
     *
     * @return false if there was no mark to remove, or no row
     */
    public boolean doubt(Statements sql, BranchCall call, boolean inDoubt) throws SQLException {
        String change = inDoubt
                ? "state = state + " + TccGuardRow.DOUBT + ", updated_ms = " + NEVER
                : "state = state - " + TccGuardRow.DOUBT + ", updated_ms = " + now;
        String before = inDoubt ? "" : " AND state > " + TccGuardRow.DOUBT;
        return sql.update("UPDATE " + table + " SET " + change + ONE + before, call.gid(), call.branch()) == 1;
    }

    /**
     * The values that only the insert writes. A duplicate try does not add a missing name, because the commit may have
     * the name of the first try.
     */
    private List<String> fixedValues(BranchCall call) {
        return List.of(participant, call.payload().sha256(), call.participant());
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
