package io.coordkit.id.sql;

import io.coordkit.BackendUnreachableException;
import io.coordkit.id.IdUnavailableException;
import io.coordkit.id.WorkerGuarantee;
import io.coordkit.id.WorkerGuarantees;
import io.coordkit.id.spi.WorkerRecord;
import io.coordkit.id.spi.WorkerRecords;
import io.coordkit.internal.Secrets;
import io.coordkit.sql.DatabaseKind;
import io.coordkit.sql.SqlErrors;
import java.sql.SQLException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.jdbi.v3.core.Handle;
import org.jdbi.v3.core.Jdbi;
import org.jdbi.v3.core.JdbiException;
import org.jdbi.v3.core.statement.Query;
import org.jspecify.annotations.Nullable;

/**
 * Reads and writes the table {@code coordkit_worker_lease}. Each statement is a transaction of its own. Thread-safe.
 */
final class WorkerTable implements WorkerRecords {
    private static final String NO_AUTO_COMMIT =
            "the data source returns connections without auto-commit. A rollback could release times that a generator"
                    + " already uses. Use a data source whose connections belong to no surrounding transaction";
    private static final String SELECT = "SELECT t.now_millis, w.worker, w.owner, w.reserved_until"
            + " FROM (SELECT %s AS now_millis) t LEFT JOIN coordkit_worker_lease w ON w.tag = ?";
    private static final String INSERT = "INSERT INTO coordkit_worker_lease (tag, worker, owner, reserved_until)"
            + " SELECT ?, ?, ?, ? FROM (SELECT %s AS now_millis) t WHERE t.now_millis >= ?";
    private static final String UPDATE = "UPDATE coordkit_worker_lease SET owner = ?, reserved_until = ?"
            + " WHERE tag = ? AND worker = ? AND owner = ? AND reserved_until = ? AND %s >= ?";
    private static final WorkerGuarantees GUARANTEES = guaranteed();

    private final Jdbi jdbi;
    private final Jdbi renewals;
    private final String now;

    /** @param renewals used for the leases of running generators. Its timeouts are much shorter than a window */
    WorkerTable(Jdbi jdbi, Jdbi renewals, DatabaseKind dialect) {
        this.jdbi = jdbi;
        this.renewals = renewals;
        this.now = dialect.nowMillis();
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
        return call(jdbi, tag, handle -> select(handle.select(SELECT.formatted(now), tag)));
    }

    @Override
    public Records read(String tag, int worker, Duration window) {
        return call(
                renewals,
                tag,
                handle -> select(handle.select(SELECT.formatted(now) + " AND w.worker = ?", tag, worker)));
    }

    /**
     * Converts the result of a query. Each row includes the database's clock. If the table has no matching row, the
     * query returns one row that has only the clock.
     */
    private static Records select(Query query) {
        List<Row> rows = query.map(
                        (row, context) -> new Row(row.getLong(1), row.getInt(2), row.getString(3), row.getLong(4)))
                .list();
        return new Records(
                Instant.ofEpochMilli(rows.get(0).nowMillis),
                rows.stream().filter(row -> row.owner != null).map(Row::entry).toList());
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
            return call(renewal ? renewals : jdbi, tag, handle -> {
                int rows = expected == null
                        ? handle.execute(
                                INSERT.formatted(now),
                                tag,
                                worker,
                                next.owner(),
                                next.reservedUntil().toEpochMilli(),
                                readAt.toEpochMilli())
                        : handle.execute(
                                UPDATE.formatted(now),
                                next.owner(),
                                next.reservedUntil().toEpochMilli(),
                                tag,
                                worker,
                                expected.owner(),
                                expected.reservedUntil().toEpochMilli(),
                                readAt.toEpochMilli());
                // With useAffectedRows=true, MySQL does not count a row whose values did not change.
                return rows == 1 || (next.equals(expected) && isStored(handle, tag, worker, next, readAt));
            });
        } catch (BackendUnreachableException e) {
            // Another owner has inserted the row, or is updating it now.
            if (SqlErrors.isDuplicateKey(e) || SqlErrors.isContention(e)) {
                return false;
            }
            throw e;
        }
    }

    private boolean isStored(Handle handle, String tag, int worker, WorkerRecord record, Instant readAt) {
        Records found = select(handle.select(SELECT.formatted(now) + " AND w.worker = ?", tag, worker));
        return !found.now().isBefore(readAt)
                && found.entries().stream().anyMatch(entry -> entry.record().equals(record));
    }

    private static <T> T call(Jdbi database, String tag, Operation<T> operation) {
        try (Handle handle = database.open()) {
            if (!handle.getConnection().getAutoCommit()) {
                throw IdUnavailableException.lasting(tag, NO_AUTO_COMMIT);
            }
            return operation.run(handle);
        } catch (JdbiException | SQLException e) {
            throw new BackendUnreachableException("the database failed: " + SqlReason.of(e), Secrets.hide(e));
        }
    }

    private interface Operation<T> {
        T run(Handle handle);
    }

    @Override
    public void close() {}
}
