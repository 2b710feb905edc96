package io.coordkit.txn.saga;

import io.coordkit.internal.sql.CountedRows;
import io.coordkit.internal.sql.QualifiedTable;
import io.coordkit.internal.sql.RowUpdate;
import io.coordkit.internal.sql.SqlFailureKind;
import io.coordkit.internal.sql.Statements;
import io.coordkit.jdbc.internal.SqlSession;
import java.nio.charset.StandardCharsets;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Reads and writes single sagas. Every change is a compare-and-set on the epoch, and raises it. So a process that has
 * lost a saga can store nothing, and its local step is rolled back. Thread-safe.
 */
final class SagaTable {
    static final String NAME = "coordkit_saga";

    /** Stands for the database's time in a {@link SagaChange.Computed}. */
    static final String NOW = "{now}";

    private static final String ONE = " WHERE id = ? AND run_id = ?";
    private static final String DETAILS =
            "id, run_id, name, version, plan, steps, trace, started_ms, deadline_ms, epoch,"
                    + " state, step_no, done, owner, due_ms, called_ms, doubt, attempts, last_error, attention, attention_ms, cause,"
                    + " business_code, reason, changes";

    private final QualifiedTable table;
    private final String now;
    final String skipLocked;
    private final String insertUpToDeadline;

    SagaTable(Statements sql, QualifiedTable table) {
        this.table = table;
        this.now = sql.dialect().nowMillis();
        this.skipLocked = canSkipLocked(sql, table) ? " SKIP LOCKED" : "";
        this.insertUpToDeadline =
                "INSERT INTO " + table + " (id, run_id, name, version, plan, steps, input, trace, owner, queue,"
                        + " results, last_error, reason, changes, started_ms, due_ms, deadline_ms, called_ms, seen, epoch, state,"
                        + " step_no, done, doubt, attempts, attention, cause, business_code) VALUES (?, ?, ?, ?, ?, ?, ?, ?, ?, ?,"
                        + " ?, ?, ?, ?, " + now + ", " + now + ", ";
    }

    /** The dialect of H2 promises less than newer versions can do. */
    private static boolean canSkipLocked(Statements sql, QualifiedTable table) {
        try {
            if (sql.dialect().skipLocked().isEmpty()) {
                sql.execute("SELECT id FROM " + table + " WHERE 1 = 0 FOR UPDATE SKIP LOCKED");
            }
            return true;
        } catch (SQLException e) {
            return false;
        }
    }

    /** The columns whose values this process computes. */
    static Map<String, Object> progress(SagaRow row) {
        Map<String, Object> columns = new LinkedHashMap<>();
        columns.put("epoch", row.epoch);
        columns.put("state", SagaRow.STATES.indexOf(row.state) + 1);
        columns.put("step_no", row.stepNo);
        columns.put("done", row.done);
        columns.put("results", row.results);
        columns.put("owner", row.owner);
        columns.put("doubt", row.isInDoubt ? 1 : 0);
        columns.put("attempts", row.attempts);
        columns.put("last_error", row.lastError.getBytes(StandardCharsets.UTF_8));
        columns.put("attention", row.attention.code);
        columns.put("cause", row.cause);
        columns.put("business_code", row.businessCode);
        columns.put("reason", row.reason.getBytes(StandardCharsets.UTF_8));
        columns.put("changes", row.changes.getBytes(StandardCharsets.UTF_8));
        return columns;
    }

    /** Inserts a saga in auto-commit mode. Returns the saga that has its ID, which may be another one. */
    SagaRow insert(Statements sql, SagaRow row) throws SQLException {
        while (true) {
            try {
                sql.update(insertOf(row), valuesOf(row));
                return row;
            } catch (SQLException e) {
                if (SqlFailureKind.of(e) != SqlFailureKind.DUPLICATE_KEY) {
                    throw e;
                }
            }
            Optional<SagaRow> first = find(sql, row.id());
            if (first.isPresent()) { // otherwise it was purged a moment ago
                return first.get();
            }
        }
    }

    /**
     * As {@link #insert}, but a duplicate does not end the open transaction. The last query locks, because a plain one may
     * not see a row that was committed meanwhile. Where the isolation level forbids that, the database ends the
     * transaction with a serialization failure.
     *
     * @param readsFirst whether a plain query spares a running saga the lock on its row
     */
    SagaRow insertInTransaction(Statements sql, SagaRow row, boolean readsFirst) throws SQLException {
        Optional<SagaRow> first = readsFirst ? find(sql, row.id()) : Optional.empty();
        if (first.isPresent()) {
            return first.get();
        }
        CountedRows rows = new CountedRows(table, List.of("id"), "seen", insertOf(row));
        try {
            return sql.dialect().insertOrCount(sql, rows, List.of(row.id()), valuesOf(row))
                    ? row
                    : select(sql, true, " WHERE id = ? FOR UPDATE", row.id()).get(0);
        } catch (SQLException e) {
            throw SagaStore.explained(
                    e,
                    "Saga '" + row.id()
                            + "' cannot start in this transaction. Probably another transaction has started it");
        }
    }

    private String insertOf(SagaRow row) {
        long deadline = row.start.deadlineMs();
        return insertUpToDeadline + (deadline == SagaRow.NEVER ? Long.toString(deadline) : now + " + " + deadline)
                + ", " + (row.isCalled() ? now : Long.toString(SagaRow.NEVER)) + ", 1, 1, 1, 0, 0, 0, 0, 0, '', '')";
    }

    private static List<Object> valuesOf(SagaRow row) {
        SagaRow.Start start = row.start;
        String queue = row.isOwned() ? SagaQueues.RUNNING : SagaQueues.waiting(start.plan(), 0);
        byte[] none = {};
        return List.of(
                start.id(),
                start.run(),
                start.name(),
                start.version(),
                start.plan(),
                start.steps().text(row.notes),
                row.input,
                start.trace(),
                row.owner,
                queue,
                none,
                none,
                none,
                none);
    }

    Optional<SagaRow> find(Statements sql, String id) throws SQLException {
        return select(sql, true, " WHERE id = ?", id).stream().findFirst();
    }

    /** Whether the saga exists, also in a transaction that has not committed. Only for MySQL. Takes no lock. */
    boolean existsUncommitted(SqlSession sql, String id) throws SQLException {
        return sql.inTransaction(() -> {
            sql.execute("SET TRANSACTION ISOLATION LEVEL READ UNCOMMITTED"); // for this transaction only
            return sql.first(row -> true, "SELECT id FROM " + table + " WHERE id = ?", id)
                    .isPresent();
        });
    }

    /** @param withData false to leave input and results empty */
    List<SagaRow> select(Statements sql, boolean withData, String which, Object... arguments) throws SQLException {
        long nanos = System.nanoTime();
        return sql.list(
                row -> read(row, withData, nanos),
                "SELECT " + DETAILS + (withData ? ", input, results, " : ", ") + now + " AS now_ms FROM " + table
                        + which,
                arguments);
    }

    /**
     * Whether the row exists, and no transaction has locked it. A paused process may keep a row locked for a long time.
     * And H2 can damage a row for which a statement waits.
     */
    boolean isFree(Statements sql, String id) throws SQLException {
        return sql.first(row -> true, "SELECT id FROM " + table + " WHERE id = ? FOR UPDATE" + skipLocked, id)
                .isPresent();
    }

    /** Returns the latest row, and locks it until the transaction ends. Empty also if another transaction has locked it. */
    Optional<SagaRow> lockIfFree(Statements sql, String id) throws SQLException {
        return select(sql, true, " WHERE id = ? FOR UPDATE" + skipLocked, id).stream()
                .findFirst();
    }

    /** Locks the row until the transaction ends. Returns false if the row has changed. */
    boolean lock(Statements sql, SagaRow row) throws SQLException {
        String query = "SELECT id FROM " + table + ONE + " AND epoch = ? FOR UPDATE";
        return sql.first(found -> true, query, row.id(), row.start.run(), row.epoch)
                .isPresent();
    }

    /** Stores a change, unless the row has changed. A mark of doubt counts as a change. */
    boolean write(Statements sql, SagaChange change) throws SQLException {
        return updateOf(change).run(sql);
    }

    /** The statement of {@link #write}. */
    RowUpdate updateOf(SagaChange change) {
        String condition = change.before.isInDoubt ? " AND doubt = 1" : " AND doubt = 0";
        List<String> sets = new ArrayList<>();
        List<Object> arguments = new ArrayList<>();
        change.columns().forEach((column, value) -> {
            if (value instanceof SagaChange.Computed computed) {
                sets.add(column + " = " + computed.sql().replace(NOW, now));
                arguments.addAll(computed.arguments());
            } else {
                sets.add(column + " = ?");
                arguments.add(value);
            }
        });
        SagaRow row = change.before;
        String update = "UPDATE " + table + " SET " + String.join(", ", sets) + ONE + " AND epoch = ?" + condition;
        arguments.addAll(List.of(row.id(), row.start.run(), row.epoch));
        return new RowUpdate(update, arguments);
    }

    /** Sets or removes the mark of doubt, in the transaction of a local step. Returns whether the row has changed. */
    boolean doubt(Statements sql, SagaRow row, boolean inDoubt) throws SQLException {
        String update = "UPDATE " + table + " SET doubt = ";
        return inDoubt
                ? sql.update(update + "1" + ONE + " AND epoch = ? AND doubt = 0", row.id(), row.start.run(), row.epoch)
                        == 1
                : sql.update(update + "0" + ONE + " AND doubt = 1", row.id(), row.start.run()) == 1;
    }

    private static SagaRow read(ResultSet from, boolean withData, long nanos) throws SQLException {
        String steps = from.getString("steps");
        String plan = from.getString("plan");
        StepNotes notes = StepNotes.parse(steps);
        SagaRow row = new SagaRow(
                new SagaRow.Start(
                        from.getString("id"),
                        from.getString("run_id"),
                        from.getString("name"),
                        from.getInt("version"),
                        notes.changeCalls() ? RegisteredDefinition.invertedKey(plan) : plan,
                        StepList.parse(steps),
                        from.getString("trace"),
                        from.getLong("started_ms"),
                        from.getLong("deadline_ms")),
                new SagaRow.Clock(from.getLong("now_ms"), nanos),
                withData ? from.getBytes("input") : new byte[0]);
        if (withData) {
            row.results = from.getBytes("results");
        }
        row.notes = notes;
        row.epoch = from.getLong("epoch");
        row.state = SagaRow.STATES.get(from.getInt("state") - 1);
        row.stepNo = from.getInt("step_no");
        row.done = from.getInt("done");
        row.owner = from.getString("owner");
        row.dueMs = from.getLong("due_ms");
        row.calledMs = from.getLong("called_ms");
        row.isInDoubt = from.getInt("doubt") != 0;
        row.attempts = from.getInt("attempts");
        row.lastError = new String(from.getBytes("last_error"), StandardCharsets.UTF_8);
        row.attention = SagaRow.Attention.of(from.getInt("attention"));
        row.attentionMs = row.needsAttention() ? from.getLong("attention_ms") : SagaRow.NEVER;
        row.cause = from.getString("cause");
        row.businessCode = from.getString("business_code");
        row.reason = new String(from.getBytes("reason"), StandardCharsets.UTF_8);
        row.changes = new String(from.getBytes("changes"), StandardCharsets.UTF_8);
        return row;
    }
}
