package io.coordkit.lock.sql;

import io.coordkit.lock.spi.Answer;
import java.sql.SQLException;
import java.util.Collection;
import java.util.Map;
import java.util.Optional;
import org.jdbi.v3.core.Handle;

/**
 * The statements for the lock table in PostgreSQL. They return values of the row that they have written, also if a
 * request has to wait.
 *
 * <p>Waiters queue in the row, by their {@link SqlRequest#ticket() tickets}. A release removes the first of them from
 * the queue, sends it a notification, and reserves the lock for it for a short time. Otherwise a client that requests
 * the lock again at once would always be faster. If there are no waiters, nothing is sent, because each notification
 * reaches all clients that listen. It is sent after the release is committed. Otherwise releases would wait for each
 * other. It also names the next waiters in the queue. They look at the lock when the reservation ends, because the
 * notified waiter may have died.
 */
final class PostgreSqlRows extends LockRows {
    /** How long a released lock is reserved for the notified waiter, in milliseconds. */
    static final long RESERVED = 1_000;

    /** Whether the request {@code r} may take the lock {@code l}. */
    private static final String MAY_TAKE =
            "(l.holder = r.id OR (l.expires_at < r.now AND (l.reserved_until < r.now OR l.notified = r.ticket)))";
    /** Takes the lock if it is free for this request. Otherwise adds the request to the queue. */
    private static final String TAKE_OR_ENQUEUE = ("UPDATE {table} l SET last_grant = CASE WHEN l.holder = r.id"
                    + " THEN l.last_grant WHEN {mayTake} THEN GREATEST(l.last_grant + 1, r.now * 1000)"
                    + " ELSE l.last_grant END,"
                    + " holder = CASE WHEN {mayTake} THEN r.id ELSE l.holder END,"
                    + " expires_at = CASE WHEN {mayTake} THEN GREATEST(l.expires_at, r.now + r.ttl)"
                    + " ELSE l.expires_at END,"
                    + " waiters = CASE WHEN {mayTake} THEN array_remove(l.waiters, r.ticket)"
                    + " WHEN r.ticket = ANY (l.waiters) THEN l.waiters ELSE array_append(l.waiters, r.ticket) END,"
                    + " notified = CASE WHEN {mayTake} THEN NULL ELSE l.notified END"
                    + " FROM (SELECT ? AS id, CAST(? AS BIGINT) AS ticket, CAST(? AS BIGINT) AS ttl, {now} AS now) r"
                    + " WHERE l.name = ?"
                    + " RETURNING l.holder = r.id, l.last_grant, GREATEST(l.expires_at, l.reserved_until) - r.now")
            .replace("{mayTake}", MAY_TAKE);
    /** Takes the lock if it is free for this request. Otherwise changes nothing. */
    private static final String TAKE =
            TAKE_OR_ENQUEUE.replace(" WHERE l.name = ?", " WHERE l.name = ? AND " + MAY_TAKE);

    private static final String TAKE_NEW = "INSERT INTO {table} (name, holder, last_grant, expires_at)"
            + " VALUES (?, ?, {now} * 1000, {now} + ?) ON CONFLICT DO NOTHING RETURNING last_grant";
    private static final String DEQUEUE =
            "UPDATE {table} SET waiters = array_remove(waiters, ?) WHERE name = ? AND ? = ANY (waiters)";
    /**
     * Also passes on a notification, if the notified waiter leaves without having taken the lock. Does not wait until
     * the release is on disk, only until others see it. If the server crashes before that, the lock is free when its
     * TTL is over, as after the crash of a client. The next grant waits for the disk, and so also for this release.
     */
    private static final String RELEASE = "UPDATE {table} SET holder = '', expires_at = 0, notified = waiters[1],"
            + " waiters = array_remove(waiters, waiters[1]),"
            + " reserved_until = CASE WHEN waiters = '{}' THEN 0 ELSE {now} + " + RESERVED + " END"
            + " WHERE name = ? AND (holder = ? OR (holder = '' AND notified = ?))"
            + " RETURNING concat_ws(' ', notified, waiters[1], waiters[2], waiters[3]),"
            + " set_config('synchronous_commit', 'off', true)";

    private static final String NOTIFY = "SELECT pg_notify('" + PostgreSqlNotifications.CHANNEL + "', ?)";

    PostgreSqlRows(String table, String now) {
        super(table, now, "");
    }

    /** A released lock is reserved for the notified waiter. Others that asked now would only cost statements. */
    @Override
    String takenUntil() {
        return "GREATEST(expires_at, reserved_until)";
    }

    @Override
    String queue() {
        return "array_to_string(waiters, ' ')";
    }

    @Override
    Notifications listen(Handle handle) throws SQLException {
        return PostgreSqlNotifications.listen(handle);
    }

    @Override
    Answer request(Handle handle, SqlRequest request, boolean waits) {
        String statement = waits ? TAKE_OR_ENQUEUE : TAKE;
        return update(handle, statement, request)
                .or(() -> takeNew(handle, request))
                // If another client has created the row meanwhile, a waiting request must still get into the queue.
                .or(() -> update(handle, statement, request))
                .orElseGet(() -> request.busy(UNKNOWN));
    }

    /** Runs a statement for the lock's row. Returns empty if there is no row, or if {@link #TAKE} found it taken. */
    private Optional<Answer> update(Handle handle, String statement, SqlRequest request) {
        return PlainSql.query(
                handle,
                row -> row.getBoolean(1) ? request.granted(row.getLong(2)) : request.busy(row.getLong(3)),
                sql(statement),
                request.id(),
                request.ticket(),
                request.ttlMillis(),
                request.nameBytes());
    }

    private Optional<Answer> takeNew(Handle handle, SqlRequest request) {
        return PlainSql.query(
                handle,
                row -> request.granted(row.getLong(1)),
                sql(TAKE_NEW),
                request.nameBytes(),
                request.id(),
                request.ttlMillis());
    }

    @Override
    void release(Handle handle, SqlRequest request) {
        if (request.mayWait()) {
            PlainSql.update(handle, sql(DEQUEUE), request.ticket(), request.nameBytes(), request.ticket());
        }
        PlainSql.query(
                        handle,
                        row -> row.getString(1),
                        sql(RELEASE),
                        request.nameBytes(),
                        request.id(),
                        request.ticket())
                .filter(tickets -> !tickets.isEmpty())
                .ifPresent(tickets -> PlainSql.query(handle, row -> tickets, NOTIFY, tickets));
    }

    /** Does nothing, because each release reserves the lock for a waiter. */
    @Override
    void reserve(Handle handle, Collection<SqlRequest> waiters, Map<String, Taken> taken) {}

    /** Does nothing, because a reservation belongs to the notified waiter, which ends it itself. */
    @Override
    void endReservation(Handle handle, SqlRequest request) {}
}
