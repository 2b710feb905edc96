package io.coordkit.id.sql;

import io.coordkit.BackendUnreachableException;
import io.coordkit.id.WorkerGuarantee;
import io.coordkit.id.WorkerGuarantees;
import io.coordkit.id.spi.WorkerRecord;
import io.coordkit.id.spi.WorkerRecords;
import io.coordkit.internal.sql.QualifiedTable;
import io.coordkit.internal.sql.SqlFailureKind;
import io.coordkit.internal.sql.Statements;
import io.coordkit.jdbc.internal.SqlExecutor;
import io.coordkit.jdbc.internal.SqlRetryPolicy;
import io.coordkit.sql.SqlErrors;
import java.sql.SQLException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Reads and writes the table {@code coordkit_worker_lease}. Each statement is a transaction of its own. Thread-safe.
 */
final class WorkerTable implements WorkerRecords {
    private static final WorkerGuarantees GUARANTEES = guaranteed();
    private static final SqlRetryPolicy AFTER_CONFLICT =
            SqlRetryPolicy.afterFailures(Duration.ofSeconds(1), SqlFailureKind.CONFLICT::equals);

    private final SqlExecutor database;
    private final SqlExecutor renewals;
    private final QualifiedTable table;

    /** @param renewals used for the leases of running generators. Its timeouts are much shorter than a window */
    WorkerTable(SqlExecutor database, SqlExecutor renewals, QualifiedTable table) {
        this.database = database;
        this.renewals = renewals;
        this.table = table;
    }

    private static WorkerGuarantees guaranteed() {
        String committed = "as long as the database keeps what it has committed";
        return new WorkerGuarantees(
                "sql",
                Map.of(
                        WorkerGuarantee.EXCLUSIVE, committed,
                        WorkerGuarantee.ZOMBIE_SAFE, committed,
                        WorkerGuarantee.RESTART_SAFE, committed,
                        WorkerGuarantee.STORE_CLOCK, "always"));
    }

    @Override
    public WorkerGuarantees guarantees() {
        return GUARANTEES;
    }

    @Override
    public Records readAll(String tag, Duration window) {
        return database.call(AFTER_CONFLICT, sql -> select(sql, "", List.of(tag)));
    }

    @Override
    public Records read(String tag, int worker, Duration window) {
        return renewals.call(AFTER_CONFLICT, sql -> select(sql, tag, worker));
    }

    private Records select(Statements sql, String tag, int worker) throws SQLException {
        return select(sql, " AND w.worker = ?", List.of(tag, worker));
    }

    /**
     * Reads rows of a tag. Each row includes the database's clock. If the table has no matching row, the query returns
     * one row that has only the clock.
     */
    private Records select(Statements sql, String which, List<?> arguments) throws SQLException {
        List<Row> rows = sql.list(
                row -> new Row(row.getLong(1), row.getInt(2), row.getString(3), row.getLong(4)),
                "SELECT t.now_millis, w.worker, w.owner, w.reserved_until FROM " + clock(sql) + " LEFT JOIN " + table
                        + " w ON w.tag = ?" + which,
                arguments);
        return new Records(
                Instant.ofEpochMilli(rows.get(0).nowMillis),
                rows.stream().filter(row -> row.owner != null).map(Row::entry).toList());
    }

    private static String clock(Statements sql) {
        return "(SELECT " + sql.dialect().nowMillis() + " AS now_millis) t";
    }

    private record Row(long nowMillis, int worker, @Nullable String owner, long reservedUntil) {
        Entry entry() {
            String known = owner == null ? WorkerRecord.NOBODY : owner;
            boolean taken = !known.equals(WorkerRecord.NOBODY) && nowMillis <= reservedUntil;
            Instant until = Instant.ofEpochMilli(reservedUntil);
            return new Entry(worker, new WorkerRecord(known, until), taken, until);
        }
    }

    @Override
    public boolean replace(
            String tag,
            int worker,
            @Nullable WorkerRecord expected,
            WorkerRecord next,
            Instant readAt,
            Duration window) {
        boolean renewal = expected != null && expected.owner().equals(next.owner());
        try {
            return (renewal ? renewals : database)
                    .call(
                            AFTER_CONFLICT,
                            // With useAffectedRows=true, MySQL does not count a row whose values did not change.
                            sql -> write(sql, tag, worker, expected, next, readAt) == 1
                                    || (next.equals(expected) && isStored(sql, tag, worker, next, readAt)));
        } catch (BackendUnreachableException e) {
            // Another owner has inserted the row, or is updating it now.
            if (SqlErrors.isDuplicateKey(e) || SqlErrors.isContention(e)) {
                return false;
            }
            throw e;
        }
    }

    private int write(
            Statements sql, String tag, int worker, @Nullable WorkerRecord expected, WorkerRecord next, Instant readAt)
            throws SQLException {
        List<?> row = List.of(next.owner(), next.reservedUntil().toEpochMilli(), tag, worker);
        if (expected == null) {
            return sql.update(
                    "INSERT INTO " + table + " (owner, reserved_until, tag, worker) SELECT ?, ?, ?, ? FROM "
                            + clock(sql) + " WHERE t.now_millis >= ?",
                    row,
                    readAt.toEpochMilli());
        }
        return sql.update(
                "UPDATE " + table + " SET owner = ?, reserved_until = ? WHERE tag = ? AND worker = ? AND owner = ?"
                        + " AND reserved_until = ? AND " + sql.dialect().nowMillis() + " >= ?",
                row,
                expected.owner(),
                expected.reservedUntil().toEpochMilli(),
                readAt.toEpochMilli());
    }

    private boolean isStored(Statements sql, String tag, int worker, WorkerRecord record, Instant readAt)
            throws SQLException {
        Records found = select(sql, tag, worker);
        return !found.now().isBefore(readAt)
                && found.entries().stream().anyMatch(entry -> entry.record().equals(record));
    }

    @Override
    public void close() {
        database.release();
    }
}
