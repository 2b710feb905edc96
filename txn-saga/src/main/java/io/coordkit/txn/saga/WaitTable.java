package io.coordkit.txn.saga;

import io.coordkit.internal.sql.Dialect;
import io.coordkit.internal.sql.OldRows;
import io.coordkit.internal.sql.QualifiedTable;
import io.coordkit.internal.sql.Statements;
import io.coordkit.internal.sql.TableState;
import io.coordkit.jdbc.internal.SqlSession;
import io.coordkit.jdbc.internal.notify.Hint;
import io.coordkit.txn.Payload;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * Reads and writes each {@link WaitSlot}. A sender keeps a slot locked until its transaction ends. So the engine never
 * waits for such a lock, and tries again later. Thread-safe.
 */
final class WaitTable {
    static final String NAME = "coordkit_saga_wait";

    /** The greatest number of new signals that one scan reads for one step. */
    static final int PAGE = 200;

    private static final String ONE = " WHERE run_id = ? AND step_no = ?";

    private final TableState found;
    private final QualifiedTable table;
    private final QualifiedTable sagas;
    private final String now;
    private final String skipLocked;
    private final String byKey;

    WaitTable(Dialect dialect, TableState found, QualifiedTable sagas, String skipLocked) {
        this.found = found;
        this.table = found.table();
        this.sagas = sagas;
        this.now = dialect.nowMillis();
        this.skipLocked = skipLocked;
        this.byKey = SagaQueues.byKey(dialect, table);
    }

    /**
     * A signal that no process has dealt with yet.
     *
     * @param saga the saga as it is now, which may be at another step
     * @param isAwaited whether the saga is at the signal's step, and can continue with it
     */
    record News(int step, SagaQueues.Candidate saga, boolean isAwaited) {}

    TableState state() {
        return found;
    }

    /** Inserts the slots of a new saga, if it has any. */
    void insert(Statements sql, SagaRow.Start saga) throws SQLException {
        List<Integer> steps = saga.steps().waits();
        if (!steps.isEmpty()) {
            sql.update(
                    "INSERT INTO " + table + " (run_id, step_no, saga_id, state) VALUES "
                            + String.join(", ", Collections.nCopies(steps.size(), "(?, ?, ?, 0)")),
                    steps.stream()
                            .flatMap(step -> List.<Object>of(saga.run(), step, saga.id()).stream())
                            .toList());
        }
    }

    /** @param locks true to wait for other transactions, and to see what they have committed */
    Optional<WaitSlot> find(Statements sql, SagaRow saga, int step, boolean locks) throws SQLException {
        return sql.first(
                row -> read(row, true), select(true) + ONE + (locks ? " FOR UPDATE" : ""), saga.start.run(), step);
    }

    /** Gives rows that were just read their slots, and returns them. */
    List<SagaRow> addSlots(Statements sql, List<SagaRow> rows, boolean withValues) throws SQLException {
        Map<String, SagaRow> byRun = new HashMap<>();
        rows.stream()
                .filter(row -> !row.start.steps().waits().isEmpty())
                .forEach(row -> byRun.put(row.start.run(), row));
        if (!byRun.isEmpty()) {
            Map<String, List<WaitSlot>> slots = new HashMap<>();
            sql.list(
                    row -> slots.computeIfAbsent(row.getString("run_id"), run -> new ArrayList<>())
                            .add(read(row, withValues)),
                    select(withValues) + " WHERE run_id IN (" + Statements.marks(byRun.keySet()) + ")",
                    byRun.keySet());
            byRun.forEach((run, row) -> row.slots = List.copyOf(slots.getOrDefault(run, List.of())));
        }
        return rows;
    }

    private String select(boolean withValue) {
        return "SELECT run_id, step_no, state, until_ms, " + (withValue ? "payload, " : "") + now + " AS now_ms FROM "
                + table;
    }

    private static WaitSlot read(ResultSet row, boolean withValue) throws SQLException {
        long until = row.getLong("until_ms");
        boolean isReached = !row.wasNull();
        byte[] value = withValue ? row.getBytes("payload") : null;
        return new WaitSlot(
                row.getInt("step_no"),
                WaitSlot.State.of(row.getInt("state")),
                isReached ? until : SagaRow.NEVER,
                value == null ? WaitSlot.NO_VALUE : Payload.of(value),
                row.getLong("now_ms"));
    }

    /** Stores a signal of the application, unless the slot is no longer open. */
    boolean fill(Statements sql, SagaRow saga, int step, byte[] value, Hint hint) throws SQLException {
        String update = "UPDATE " + table + " SET state = 1, payload = ?, sent_ms = " + now + ", queue = ?" + ONE
                + " AND state = 0";
        return hint.update(sql, update, value, SagaQueues.waiting(saga.start.plan(), step), saga.start.run(), step)
                == 1;
    }

    /** Closes the slot for a sender, unless it is no longer open. */
    boolean close(Statements sql, SagaRow saga, int step) throws SQLException {
        return sql.update("UPDATE " + table + " SET state = 2" + ONE + " AND state = 0", saga.start.run(), step) == 1;
    }

    /** Stores a slot in the transaction that changes its saga. Returns false if it has changed, or a sender has locked it. */
    boolean write(Statements sql, SagaRow saga, WaitSlot before, WaitSlot after) throws SQLException {
        String run = saga.start.run();
        String lock = "SELECT state FROM " + table + ONE + " FOR UPDATE" + skipLocked;
        if (!sql.first(row -> row.getInt(1), lock, run, before.step()).equals(Optional.of(before.state().code))) {
            return false;
        }
        sql.update(
                "UPDATE " + table + " SET state = ?, until_ms = " + (after.isReached() ? "?" : "NULL")
                        + (after.isFilled() ? ", payload = ?, sent_ms = " + now : ", payload = NULL, sent_ms = NULL")
                        + ", queue = NULL" + ONE,
                after.state().code,
                after.isReached() ? List.of(after.untilMs()) : List.of(),
                after.isFilled() ? List.of(after.value().toByteArray()) : List.of(),
                run,
                before.step());
        return true;
    }

    /**
     * Returns the oldest new signals of each of these queues. One statement reads a signal and its saga. So a saga that
     * has not reached the step yet will find the signal there by itself.
     */
    List<News> news(Statements sql, List<String> queues) throws SQLException {
        // With the limit outside the join, PostgreSQL would read all sagas during a backlog of signals.
        String page = "SELECT g.id, g.run_id, g.epoch, g.plan, g.step_no, g.owner, 0 AS due, w.step_no AS signal_no,"
                + " g.state, g.attention FROM (SELECT run_id, step_no, saga_id FROM " + table
                + " WHERE queue = ? ORDER BY"
                + " queue, sent_ms LIMIT " + PAGE + ") w JOIN " + sagas
                + " g ON g.id = w.saga_id AND g.run_id = w.run_id";
        return sql.list(WaitTable::news, String.join(" UNION ALL ", Collections.nCopies(queues.size(), page)), queues);
    }

    private static News news(ResultSet row) throws SQLException {
        SagaQueues.Candidate saga = SagaQueues.candidate(row);
        int step = row.getInt(8);
        boolean isRunning = row.getInt(9) == 1;
        return new News(
                step,
                saga,
                isRunning
                        && saga.stepNo() == step
                        && SagaRow.Attention.of(row.getInt(10)).takesSignals());
    }

    /** Takes signals off their queues. Those that a retrying sender has locked stay for the next scan. */
    void seen(SqlSession sql, List<News> signals) throws SQLException {
        Map<Integer, List<String>> runsByStep = signals.stream()
                .collect(Collectors.groupingBy(
                        News::step, Collectors.mapping(news -> news.saga().run(), Collectors.toList())));
        for (Map.Entry<Integer, List<String>> each : runsByStep.entrySet()) {
            String which = " WHERE step_no = " + each.getKey() + " AND run_id IN (";
            sql.inTransaction(() -> {
                List<String> free = sql.list(
                        row -> row.getString(1),
                        "SELECT run_id FROM " + byKey + which + Statements.marks(each.getValue()) + ") FOR UPDATE"
                                + skipLocked,
                        each.getValue());
                return free.isEmpty()
                        ? 0
                        : sql.update(
                                "UPDATE " + byKey + " SET queue = NULL" + which + Statements.marks(free) + ")", free);
            });
        }
    }

    void delete(Statements sql, List<String> runs) throws SQLException {
        new OldRows(
                        table,
                        List.of("run_id", "step_no"),
                        "run_id IN (" + Statements.marks(runs) + ")",
                        List.copyOf(runs))
                .deleteAll(sql);
    }
}
