package io.coordkit.id.sql;

import io.coordkit.BackendUnreachableException;
import io.coordkit.id.WorkerGuarantee;
import io.coordkit.id.WorkerGuarantees;
import io.coordkit.id.internal.WorkerServers;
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
import java.util.Objects;
import java.util.Optional;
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
    private final Optional<String> server;
    private final WorkerServers servers = new WorkerServers();

    /**
     * @param renewals used for the leases of running generators. Its timeouts are much shorter than a window
     * @param server see {@link ServerColumn#expression}
     */
    WorkerTable(SqlExecutor database, SqlExecutor renewals, QualifiedTable table, Optional<String> server) {
        this.server = server;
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
        return database.call(AFTER_CONFLICT, sql -> select(sql, tag, List.of(), window));
    }

    @Override
    public Records read(String tag, int worker, Duration window) {
        return renewals.call(AFTER_CONFLICT, sql -> select(sql, tag, List.of(worker), window));
    }

    /**
     * Reads rows of a tag. Each row includes the database's clock. If the table has no matching row, the query returns
     * one row that has only the clock.
     *
     * @param worker one worker ID, or none for all
     */
    private Records select(Statements sql, String tag, List<Integer> worker, Duration window) throws SQLException {
        List<Row> rows = sql.list(
                row -> new Row(
                        row.getLong(1),
                        row.getInt(2),
                        row.getString(3),
                        row.getLong(4),
                        row.getString(5),
                        row.getString(6)),
                "SELECT t.now_millis, w.worker, w.owner, w.reserved_until, "
                        + server.map(now -> "w." + ServerColumn.NAME + ", " + now)
                                .orElse("NULL, NULL") + " FROM " + clock(sql) + " LEFT JOIN " + table
                        + " w ON w.tag = ?" + (worker.isEmpty() ? "" : " AND w.worker = ?"),
                tag,
                worker);
        Instant now = Instant.ofEpochMilli(rows.get(0).nowMillis);
        servers.note(tag, Objects.requireNonNullElse(rows.get(0).reader, ""), now);
        return new Records(
                now,
                rows.stream()
                        .filter(row -> row.owner != null)
                        .map(row -> row.entry(window))
                        .toList());
    }

    private static String clock(Statements sql) {
        return "(SELECT " + sql.dialect().nowMillis() + " AS now_millis) t";
    }

    /** {@code writer} and {@code reader} are the servers that wrote and have read the row, as far as they are known. */
    private record Row(
            long nowMillis,
            int worker,
            @Nullable String owner,
            long reservedUntil,
            @Nullable String writer,
            @Nullable String reader) {
        Entry entry(Duration window) {
            String known = owner == null ? WorkerRecord.NOBODY : owner;
            boolean taken = !known.equals(WorkerRecord.NOBODY) && nowMillis <= reservedUntil;
            Instant until = Instant.ofEpochMilli(reservedUntil);
            Entry entry = new Entry(worker, new WorkerRecord(known, until), taken, until);
            return writer == null || writer.equals(reader)
                    ? entry
                    : WorkerServers.distrusted(entry, Instant.ofEpochMilli(nowMillis), window);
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
                                    || (next.equals(expected) && isStored(sql, tag, worker, next, readAt, window)));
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
        List<String> writer = List.of();
        if (server.isPresent()) {
            Optional<String> reader = servers.ofRead(tag, readAt);
            if (reader.isEmpty() || (wasFree(expected, readAt) && !isOn(sql, server.get(), reader.get()))) {
                return 0;
            }
            writer = List.of(reader.get());
        }
        List<?> row = List.of(next.owner(), next.reservedUntil().toEpochMilli(), tag, worker);
        if (expected == null) {
            return sql.update(
                    "INSERT INTO " + table + " (" + ifServer(ServerColumn.NAME + ", ")
                            + "owner, reserved_until, tag, worker) SELECT " + ifServer("?, ") + "?, ?, ?, ? FROM "
                            + clock(sql) + " WHERE t.now_millis >= ?",
                    writer,
                    row,
                    readAt.toEpochMilli());
        }
        return sql.update(
                "UPDATE " + table + " SET " + ifServer(ServerColumn.NAME + " = ?, ")
                        + "owner = ?, reserved_until = ? WHERE tag = ? AND worker = ? AND owner = ?"
                        + " AND reserved_until = ? AND " + sql.dialect().nowMillis() + " >= ?",
                writer,
                row,
                expected.owner(),
                expected.reservedUntil().toEpochMilli(),
                readAt.toEpochMilli());
    }

    private String ifServer(String text) {
        return server.isPresent() ? text : "";
    }

    /** Another generator may then have taken the worker ID after the read, just before a failover that lost its record. */
    private static boolean wasFree(@Nullable WorkerRecord record, Instant readAt) {
        return record != null
                && (record.owner().equals(WorkerRecord.NOBODY)
                        || record.reservedUntil().isBefore(readAt));
    }

    private static boolean isOn(Statements sql, String expression, String server) throws SQLException {
        return sql.one(row -> server.equals(Objects.requireNonNullElse(row.getString(1), "")), "SELECT " + expression);
    }

    private boolean isStored(
            Statements sql, String tag, int worker, WorkerRecord record, Instant readAt, Duration window)
            throws SQLException {
        Records found = select(sql, tag, List.of(worker), window);
        return !found.now().isBefore(readAt)
                && found.entries().stream().anyMatch(entry -> entry.record().equals(record));
    }

    @Override
    public void close() {
        database.release();
    }
}
