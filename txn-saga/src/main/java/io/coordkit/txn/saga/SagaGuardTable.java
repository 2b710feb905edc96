package io.coordkit.txn.saga;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.coordkit.internal.sql.CountedRows;
import io.coordkit.internal.sql.Dialect;
import io.coordkit.internal.sql.OldRows;
import io.coordkit.internal.sql.PurgeCursor;
import io.coordkit.internal.sql.QualifiedTable;
import io.coordkit.internal.sql.RowUpdate;
import io.coordkit.internal.sql.Statements;
import io.coordkit.jdbc.internal.background.Purge;
import io.coordkit.jdbc.internal.runner.LocalTransaction;
import io.coordkit.saga.spi.SagaCall;
import io.coordkit.txn.Payload;
import io.coordkit.txn.spi.BranchReply;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/** The SQL statements of one participant on its guard table. */
final class SagaGuardTable {
    static final String NAME = "coordkit_saga_guard";

    private static final List<String> KEY = List.of("run_id", "step");
    private static final String ONE = " WHERE run_id = ? AND step = ?";
    private static final String NOT_ENDED = " AND COALESCE(ended_ms, 0) = 0";

    private final QualifiedTable table;
    private final String participant;
    private final String now;
    private final CountedRows rows;
    private final PurgeCursor ended;

    /** The step of a row that only records the end of a run. It differs by participant. No real step has a space. */
    private final String endStep;

    SagaGuardTable(Dialect dialect, QualifiedTable table, String participant) {
        this.table = table;
        this.participant = participant;
        this.endStep = endStep(participant);
        this.now = dialect.nowMillis();
        this.ended = new PurgeCursor(table, KEY, "ended_ms", "ended_ms > 0", participant);
        this.rows = new CountedRows(
                table,
                KEY,
                "seen",
                "INSERT INTO " + table + " (run_id, step, participant, saga_id, saga_name, state, request, seen,"
                        + " created_ms) VALUES (?, ?, ?, ?, ?, ?, ?, 1, " + now + ")");
    }

    /**
     * Inserts the step's row with that state, unless it exists. Either way, the row stays locked until the transaction
     * ends.
     *
     * @return the row that an earlier call has written; empty if the row is new
     */
    Optional<SagaGuardRow> insertOrRead(LocalTransaction local, SagaCall call, int state) throws SQLException {
        Statements sql = local.sql();
        byte @Nullable [] request = state == SagaGuardRow.DONE ? call.request().toByteArray() : null;
        List<@Nullable Object> arguments = new ArrayList<>(key(call));
        arguments.addAll(Arrays.asList(participant, call.sagaId(), call.sagaName(), state, request));
        if (local.insertFirst(() -> sql.dialect().insertOrCount(sql, rows, key(call), arguments))) {
            return Optional.empty();
        }
        SagaGuardRow row = sql.one(
                SagaGuardRow::of,
                "SELECT participant, state, seen, request, result, business_code FROM " + table + ONE + " FOR UPDATE",
                key(call));
        return row.seen() == 1 ? Optional.empty() : Optional.of(row);
    }

    void storeResult(LocalTransaction local, SagaCall call, Payload result) {
        storeLast(local, call, "result = ?", List.of(result.toByteArray()));
    }

    void storeRefusal(LocalTransaction local, SagaCall call, BranchReply.Refused refusal) {
        List<Object> values = List.of(refusal.reason().getBytes(UTF_8), refusal.businessCode());
        storeLast(local, call, "result = ?, business_code = ?", values);
    }

    /** Completes the row that this transaction has inserted. */
    private void storeLast(LocalTransaction local, SagaCall call, String columns, List<?> values) {
        List<Object> arguments = new ArrayList<>(values);
        arguments.addAll(key(call));
        local.writeLast(
                new RowUpdate("UPDATE " + table + " SET " + columns + ONE, arguments),
                () -> new IllegalStateException("The guard row of " + call + " has vanished"));
    }

    void storeCompensated(Statements sql, SagaCall call) throws SQLException {
        sql.update("UPDATE " + table + " SET state = " + SagaGuardRow.COMPENSATED + ONE, key(call));
    }

    /** Marks the step as in doubt, or removes the mark. Returns false if there was no mark to remove, or no row. */
    boolean doubt(Statements sql, SagaCall call, boolean inDoubt) throws SQLException {
        String before = inDoubt ? "" : " AND state > " + SagaGuardRow.DOUBT;
        int change = inDoubt ? SagaGuardRow.DOUBT : -SagaGuardRow.DOUBT;
        return sql.update("UPDATE " + table + " SET state = state + ?" + ONE + before, change, key(call)) == 1;
    }

    /** Reads the committed state of a step, without waiting for a running call. Empty if the step has no row. */
    Optional<Integer> state(Statements sql, SagaCall call) throws SQLException {
        return sql.first(row -> row.getInt(1), "SELECT state FROM " + table + ONE, key(call));
    }

    /** Reads a count of {@link SagaCrashCounts}. It has a row of its own, whose step is the name of the counter. */
    int repeats(Statements sql, SagaCall call, String counter) throws SQLException {
        return sql.first(row -> row.getInt(1), "SELECT seen FROM " + table + ONE, call.run(), counter)
                .orElse(0);
    }

    /** Inserts or counts a row that belongs to no real step. Returns whether it is new. */
    boolean count(Statements sql, String run, String name) throws SQLException {
        List<@Nullable Object> row = Arrays.asList(run, name, participant, "-", "-", SagaGuardRow.COMPENSATED, null);
        return sql.dialect().insertOrCount(sql, rows, List.of(run, name), row);
    }

    int forgetOneRepeat(Statements sql, SagaCall call, String counter) throws SQLException {
        return sql.update("UPDATE " + table + " SET seen = seen - 1" + ONE + " AND seen > 0", call.run(), counter);
    }

    int forgetRepeats(Statements sql, SagaCall call, String counter) throws SQLException {
        return sql.update("DELETE FROM " + table + ONE, call.run(), counter);
    }

    /**
     * Records the end of these runs, and returns the number of rows that it has written. A run without a row gets one,
     * because a call of an abandoned saga can still arrive.
     */
    int end(Statements sql, List<String> runs) throws SQLException {
        Set<String> unknown = new TreeSet<>(runs);
        // The count of a running retry is no such row, because it will be deleted.
        String lasting = " AND (step = ? OR step NOT LIKE '% %')";
        sql.list(
                        row -> row.getString(1),
                        "SELECT run_id FROM " + table + ofRuns(runs) + lasting,
                        runs,
                        participant,
                        endStep)
                .forEach(unknown::remove);
        for (String run : unknown) {
            count(sql, run, endStep);
        }
        return endRows(sql, runs);
    }

    /**
     * Each row is written by its whole key. On MySQL, one update for all runs would also lock other rows and gaps, and
     * wait for their actions.
     */
    private int endRows(Statements sql, List<String> runs) throws SQLException {
        List<List<String>> keys = sql.list(
                row -> List.of(row.getString(1), row.getString(2)),
                "SELECT run_id, step FROM " + table + ofRuns(runs) + NOT_ENDED + " ORDER BY run_id, step",
                runs,
                participant);
        for (List<String> key : keys) {
            sql.update("UPDATE " + table + " SET ended_ms = " + now + ONE + NOT_ENDED, key);
        }
        return keys.size();
    }

    private static String ofRuns(List<String> runs) {
        return " WHERE run_id IN (" + Statements.marks(runs) + ") AND participant = ?";
    }

    /**
     * Deletes one batch of rows whose run ended at least that long ago, and returns their number. Rows that came after
     * the end of such a run get their time first. No more can come, because each call of the run is too old by now.
     */
    int purge(Statements sql, Duration retention) throws SQLException {
        OldRows old = ended.olderThan(sql, retention).orElse(null);
        if (old == null) {
            return 0;
        }
        List<String> runs = sql.list(
                row -> row.getString(1),
                "SELECT run_id FROM " + table + " WHERE " + old.condition() + old.orderBy() + " LIMIT " + Purge.BATCH,
                old.arguments());
        if (runs.isEmpty()) {
            return 0;
        }
        endRows(sql, runs);
        List<Object> arguments = new ArrayList<>(old.arguments());
        arguments.addAll(runs);
        return new OldRows(table, KEY, old.condition() + " AND run_id IN (" + Statements.marks(runs) + ")", arguments)
                .deleteSome(sql, Purge.BATCH);
    }

    private static List<String> key(SagaCall call) {
        return List.of(call.run(), call.step());
    }

    /** The value of the column {@code step} in the row that only records the end of a run. */
    static String endStep(String participant) {
        return "end " + Payload.of(participant.getBytes(UTF_8)).sha256().substring(0, 32);
    }
}
