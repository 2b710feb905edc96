package io.coordkit.lock.sql;

import io.coordkit.BackendUnreachableException;
import io.coordkit.internal.sql.Statements;
import io.coordkit.lock.LockPage;
import io.coordkit.lock.LockStatus;
import io.coordkit.lock.internal.LockPages;
import io.coordkit.lock.spi.AdminBackend;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Inspects the rows of locks, and releases them by force. A revoked holder's ID is {@linkplain HolderColumn marked}, so
 * the renewals of all releases of Coordkit no longer find the row. Thread-safe.
 */
final class SqlAdmin implements AdminBackend {
    /** Whether a request still has a certain grant. The arguments are those of {@link #grantOf}. */
    static final String HAS_GRANT =
            " WHERE name = ? AND last_grant = ? AND expires_at >= {now} AND " + HolderColumn.IS_ANY;

    private static final String INSPECT = "SELECT holder, last_grant, expires_at - {now}, {queue} FROM {table}"
            + " WHERE name = ? AND expires_at >= {now}";
    private static final String LIST = "SELECT name FROM {table} WHERE " + LockRows.BEGINS
            + " AND (expires_at >= {now} OR reserved_until >= {now}) ORDER BY name";
    private static final String PAGE = "SELECT holder, last_grant, expires_at - {now}, {queue}, name FROM {table}"
            + " WHERE " + LockRows.BEGINS + " AND expires_at >= {now} ORDER BY name";
    private static final String REVOKE = "UPDATE {table} SET holder = ?" + HAS_GRANT;
    private static final String FIND_REVOKED = "SELECT holder FROM {table}" + HAS_GRANT + " FOR UPDATE";

    private final SqlDatabase database;
    private final LockRows rows;

    SqlAdmin(SqlDatabase database) {
        this.database = database;
        this.rows = database.rows();
    }

    @Override
    public CompletionStage<Optional<LockStatus>> inspect(String name) {
        return database.call(sql -> sql.first(row -> status(name, row), rows.text(INSPECT), SqlRequest.bytes(name)));
    }

    /** A grant is the database's time in microseconds. */
    private static LockStatus status(String name, ResultSet row) throws SQLException {
        String holder = row.getString(1);
        long grant = row.getLong(2);
        String queue = row.getString(4);
        return new LockStatus(
                name,
                HolderColumn.id(holder),
                grant,
                Optional.of(Instant.ofEpochMilli(grant / 1000)),
                Optional.of(Duration.ofMillis(row.getLong(3))),
                queue == null || queue.isEmpty() ? 0 : queue.split(" ", -1).length,
                HolderColumn.isRevoked(holder));
    }

    @Override
    public CompletionStage<List<String>> list(String prefix, int limit) {
        return database.call(sql -> sql.list(
                row -> SqlRequest.text(row.getBytes(1)),
                rows.text(LIST) + rows.firstRows(limit),
                LockRows.range(prefix)));
    }

    /** The cursor is the name of the last lock. The next possible name is that name with a zero byte. */
    @Override
    public CompletionStage<LockPage> page(String prefix, String after, int limit) {
        if (!after.isEmpty() && !after.startsWith(prefix)) {
            throw LockPages.unknownCursor(after);
        }
        List<byte[]> range = LockRows.range(prefix);
        byte[] from = after.isEmpty() ? range.get(0) : SqlRequest.bytes(after + "\0");
        return database.call(sql -> sql.list(
                        row -> status(SqlRequest.text(row.getBytes(5)), row),
                        rows.text(PAGE) + rows.firstRows(limit),
                        from,
                        range.get(1)))
                .thenApply(found -> new LockPage(
                        found, found.size() < limit ? "" : found.get(limit - 1).name()));
    }

    /** Stores the reason first, so that it is there when a renewal is rejected. */
    @Override
    public CompletionStage<Boolean> revoke(LockStatus holder, String reason) {
        return force(holder, sql -> {
            ForcedReleaseReasons.store(sql, rows, holder.holder(), reason);
            // Some drivers do not count a row that already has the new value.
            return sql.update(rows.text(REVOKE), HolderColumn.revoked(holder.holder()), grantOf(holder)) == 1
                    || sql.first(row -> true, rows.text(FIND_REVOKED), grantOf(holder))
                            .isPresent();
        });
    }

    @Override
    public CompletionStage<Boolean> delete(LockStatus holder) {
        return force(holder, sql -> rows.takeAway(sql, grantOf(holder)));
    }

    private interface Force {
        /** Returns whether the holder still had the lock. */
        boolean run(Statements sql) throws SQLException;
    }

    /** If a retried attempt finds the lock released, the first attempt may be the cause. */
    private CompletionStage<Boolean> force(LockStatus holder, Force force) {
        AtomicInteger attempts = new AtomicInteger();
        return database.call(sql -> {
                    attempts.incrementAndGet();
                    return force.run(sql);
                })
                .thenApply(wasHeld -> {
                    if (!wasHeld && attempts.get() > 1) {
                        throw BackendUnreachableException.outcomeUnknown(
                                database.label() + " did not confirm the forced release. " + holder.holder()
                                        + " no longer has the lock",
                                null);
                    }
                    return wasHeld;
                });
    }

    private static List<Object> grantOf(LockStatus holder) {
        String id = holder.holder();
        return List.of(
                SqlRequest.bytes(holder.name()), holder.grant(), HolderColumn.pattern(id), HolderColumn.revoked(id));
    }
}
