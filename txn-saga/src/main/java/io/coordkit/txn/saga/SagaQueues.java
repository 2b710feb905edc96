package io.coordkit.txn.saga;

import io.coordkit.internal.sql.Dialect;
import io.coordkit.internal.sql.OldRows;
import io.coordkit.internal.sql.QualifiedTable;
import io.coordkit.internal.sql.StatementSetting;
import io.coordkit.internal.sql.Statements;
import io.coordkit.jdbc.internal.background.Purge;
import io.coordkit.saga.spi.SagaCall;
import io.coordkit.sql.DatabaseKind;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * Finds sagas through the index on {@code queue} and {@code due_ms}. Each step of each definition has a queue of its
 * own. So a backlog for one participant is never read on the way to other sagas. Thread-safe.
 */
final class SagaQueues {
    static final String RUNNING = "r";

    /** The queue of finished sagas that need attention. They count as open, and are not deleted. */
    static final String KEPT = "w";

    /** The condition for open sagas. Plans are hexadecimal, so their queues sort before the others. */
    static final String OPEN = "queue < 'x'";

    private static final String UNFORGOTTEN = "x";
    private static final String FORGOTTEN = "z";
    private static final String FORGOTTEN_WITH_SLOTS = "zw";
    private static final String CANDIDATE = "SELECT id, run_id, epoch, plan, step_no, owner, ";

    /** Databases nest the parts of a union, and so limit their number. */
    private static final int PAGES_PER_STATEMENT = 100;

    private final QualifiedTable table;
    private final String now;

    SagaQueues(Dialect dialect, QualifiedTable table) {
        this.table = table;
        this.now = dialect.nowMillis();
    }

    /**
     * A saga that this process may claim, if it still has this epoch.
     *
     * @param owner empty for a saga that waits
     * @param dueInMs negative if it is overdue
     */
    record Candidate(String id, String run, long epoch, String plan, int stepNo, String owner, long dueInMs) {}

    /** A finished saga whose participants still keep their rows. */
    record Finished(String id, String run, StepNotes notes) {}

    static String waiting(String plan, int step) {
        return plan + ":" + step;
    }

    static String finished(SagaRow.Start saga) {
        return saga.steps().participants().isEmpty() ? forgotten(saga.steps()) : UNFORGOTTEN + saga.plan();
    }

    private static String forgotten(StepList steps) {
        return steps.waits().isEmpty() ? FORGOTTEN : FORGOTTEN_WITH_SLOTS;
    }

    /**
     * A setting for {@link #due}. PostgreSQL's statistics do not know a new backlog, so it would read and sort all of it
     * for each page.
     */
    static StatementSetting forBacklog(Dialect dialect) {
        return dialect.kind() == DatabaseKind.POSTGRESQL
                ? new StatementSetting("SELECT set_config('enable_sort', 'off', true)", "")
                : StatementSetting.NONE;
    }

    /** Returns the first sagas of each group of queues, as far as they are due within the given time. */
    List<Candidate> due(Statements sql, Map<List<String>, Integer> limits, Duration within) throws SQLException {
        List<Map.Entry<List<String>, Integer>> pages = List.copyOf(limits.entrySet());
        List<Candidate> found = new ArrayList<>();
        for (int from = 0; from < pages.size(); from += PAGES_PER_STATEMENT) {
            found.addAll(read(sql, pages.subList(from, Math.min(pages.size(), from + PAGES_PER_STATEMENT)), within));
        }
        return found;
    }

    private List<Candidate> read(Statements sql, List<Map.Entry<List<String>, Integer>> pages, Duration within)
            throws SQLException {
        String union = pages.stream()
                .map(page -> "(" + CANDIDATE + "due_ms - " + now + " FROM " + table + " WHERE queue IN ("
                        + Statements.marks(page.getKey()) + ") AND due_ms <= " + now + " + " + within.toMillis()
                        + " ORDER BY queue, due_ms LIMIT " + page.getValue() + ")")
                .collect(Collectors.joining(" UNION ALL "));
        return sql.list(
                SagaQueues::candidate,
                union,
                pages.stream().flatMap(page -> page.getKey().stream()).toList());
    }

    /** Returns the sagas that have an owner. Each process owns only a limited number. */
    List<Candidate> running(Statements sql) throws SQLException {
        return sql.list(SagaQueues::candidate, CANDIDATE + "0 FROM " + table + " WHERE queue = '" + RUNNING + "'");
    }

    static Candidate candidate(ResultSet row) throws SQLException {
        return new Candidate(
                row.getString(1),
                row.getString(2),
                row.getLong(3),
                row.getString(4),
                row.getInt(5),
                row.getString(6),
                row.getLong(7));
    }

    /** Returns the queues of finished sagas whose participants must be told, with their steps. */
    Map<String, StepList> unforgotten(Statements sql) throws SQLException {
        Map<String, StepList> queues = new LinkedHashMap<>();
        for (String last = UNFORGOTTEN; ; ) {
            Optional<Map.Entry<String, String>> next = sql.first(
                    row -> Map.entry(row.getString(1), row.getString(2)),
                    "SELECT queue, steps FROM " + table
                            + " WHERE queue > ? AND queue < 'y' ORDER BY queue, due_ms LIMIT 1",
                    last);
            if (next.isEmpty()) {
                return queues;
            }
            last = next.get().getKey();
            queues.put(last, StepList.parse(next.get().getValue()));
        }
    }

    /** Whether such a queue has a saga that finished longer ago than this. */
    boolean hasOlder(Statements sql, String queue, Duration age) throws SQLException {
        String query = "SELECT 1 FROM " + table + " WHERE queue = ? AND due_ms < " + now + " - ? LIMIT 1";
        return sql.first(row -> true, query, queue, age.toMillis()).isPresent();
    }

    /** Returns the first sagas of such a queue. Their ends would survive a failover of the database. */
    List<Finished> firstOf(Statements sql, String queue) throws SQLException {
        List<Finished> page = sql.list(
                row -> new Finished(row.getString(1), row.getString(2), StepNotes.parse(row.getString(3))),
                "SELECT id, run_id, steps FROM " + table + " WHERE queue = ? ORDER BY queue, due_ms LIMIT "
                        + SagaCall.MAX_FORGOTTEN,
                queue);
        String replicated = sql.dialect().onceReplicated();
        if (!page.isEmpty() && !replicated.isEmpty()) {
            sql.list(
                    row -> true,
                    "SELECT 1 FROM " + table + " WHERE id = ?" + replicated,
                    page.get(0).id());
        }
        return page;
    }

    /** Lets the purge delete these sagas. Other processes may do the same meanwhile. */
    void forgotten(Statements sql, List<Finished> sagas, StepList steps) throws SQLException {
        List<String> ids = sagas.stream().map(Finished::id).toList();
        sql.update(
                "UPDATE " + byKey(sql.dialect(), table) + " SET queue = '" + forgotten(steps) + "' WHERE id IN ("
                        + Statements.marks(ids) + ") AND attention = 0 AND run_id IN (" + Statements.marks(ids) + ")",
                ids,
                sagas.stream().map(Finished::run).toList());
    }

    /** Names a table in a write. MySQL would scan a small one, and wait for each row that an open transaction has written. */
    static String byKey(Dialect dialect, QualifiedTable table) {
        return table + (dialect.kind() == DatabaseKind.MYSQL ? " FORCE INDEX (PRIMARY)" : "");
    }

    /** Whether an update by the primary key leaves a row unlocked that fails the rest of its condition. */
    static boolean locksOnlyChangedRows(Dialect dialect) {
        return dialect.kind() == DatabaseKind.POSTGRESQL;
    }

    /** Deletes one batch of the sagas whose retention is over, and returns their number. */
    int purge(Statements sql, Duration retention, WaitTable waits) throws SQLException {
        int deleted = new OldRows(table, List.of("id"), olderIn(FORGOTTEN), List.of(retention.toMillis()))
                .oldestFirst("queue, due_ms")
                .deleteSome(sql, Purge.BATCH);
        return deleted == Purge.BATCH || !waits.state().isUsable()
                ? deleted
                : deleted + purgeWithSlots(sql, retention, waits, Purge.BATCH - deleted);
    }

    private int purgeWithSlots(Statements sql, Duration retention, WaitTable waits, int limit) throws SQLException {
        List<Finished> old = sql.list(
                row -> new Finished(row.getString(1), row.getString(2), StepNotes.NONE),
                "SELECT id, run_id FROM " + table + " WHERE " + olderIn(FORGOTTEN_WITH_SLOTS)
                        + " ORDER BY queue, due_ms LIMIT " + limit,
                retention.toMillis());
        if (old.isEmpty()) {
            return 0;
        }
        List<String> runs = old.stream().map(Finished::run).toList();
        waits.delete(sql, runs); // first, because nothing finds a slot without its saga
        List<Object> arguments = new ArrayList<>(old.stream().map(Finished::id).toList());
        arguments.addAll(runs);
        String marks = Statements.marks(runs);
        return new OldRows(
                        table,
                        List.of("id"),
                        "id IN (" + marks + ") AND attention = 0 AND run_id IN (" + marks + ")",
                        arguments)
                .deleteSome(sql, limit);
    }

    private String olderIn(String queue) {
        return "queue = '" + queue + "' AND due_ms < " + now + " - ?";
    }

    /**
     * The open sagas of one plan, with the ID of one of them.
     *
     * @param waiting how many only wait for a time or a signal
     */
    record Count(
            String name, int version, String plan, long open, long needingAttention, long waiting, String example) {}

    List<Count> countOpen(Statements sql) throws SQLException {
        return sql.list(
                row -> new Count(
                        row.getString(1),
                        row.getInt(2),
                        row.getString(3),
                        row.getLong(4),
                        row.getLong(5),
                        row.getLong(6),
                        row.getString(7)),
                "SELECT name, version, plan, COUNT(*), COUNT(attention_ms), COUNT(CASE WHEN owner = '' AND attention_ms"
                        + " IS NULL AND due_ms > " + now + " THEN 1 END), MIN(id) FROM " + table + " WHERE " + OPEN
                        + " GROUP BY name, version, plan ORDER BY name, version");
    }
}
