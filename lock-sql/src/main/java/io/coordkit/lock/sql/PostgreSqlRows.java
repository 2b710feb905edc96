package io.coordkit.lock.sql;

import io.coordkit.internal.sql.QualifiedTable;
import io.coordkit.internal.sql.SqlFailureKind;
import io.coordkit.internal.sql.Statements;
import io.coordkit.lock.spi.Answer;
import java.sql.SQLException;
import java.sql.SQLTimeoutException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The statements for the lock table in PostgreSQL. They return values of the row that they have written, also if a
 * request has to wait.
 *
 * <p>Waiters queue in the row, by their {@link SqlRequest#ticket() tickets}. A release removes the first of them from
 * the queue, sends it a notification, and reserves the lock for it for a short time. Otherwise a client that requests
 * the lock again at once would always be faster. If there are no waiters, nothing is sent, because each notification
 * reaches all clients that listen. It also names the next waiters in the queue. They look at the lock when the
 * reservation ends, because the notified waiter may have died.
 *
 * <p>Tickets do not expire, and a dead client may have left many. Each of them would keep the lock reserved in turn. So
 * a request that takes the lock after an unused reservation empties the queue. The living waiters enter it again at
 * their next poll; see {@link LockRows.Taken#hasForgotten}.
 *
 * <p>A commit with a notification holds a lock of the whole server. So only a release that does not wait for the disk
 * sends its notification itself. After other statements it is sent separately, or they would wait for each other.
 */
final class PostgreSqlRows extends LockRows {
    /** How long a released lock is reserved for the notified waiter, in milliseconds. */
    static final long RESERVED = 1_000;

    /** As {@link HolderColumn#IS_VALID}, for the request {@code r} and the lock {@code l}. */
    private static final String OWN = "split_part(l.holder, '#', 1) = r.id";
    /** Whether the request {@code r} may take the lock {@code l}. */
    private static final String MAY_TAKE =
            "(" + OWN + " OR (l.expires_at < r.now AND (l.reserved_until < r.now OR l.notified = r.ticket)))";
    /** Takes the lock if it is free for this request. Otherwise adds the request to the queue. */
    private static final String TAKE_OR_ENQUEUE = ("UPDATE {table} l SET last_grant = CASE WHEN {own}"
                    + " THEN l.last_grant WHEN {mayTake} THEN GREATEST(l.last_grant + 1, r.now * 1000)"
                    + " ELSE l.last_grant END,"
                    + " holder = CASE WHEN {own} THEN l.holder WHEN {mayTake} THEN r.id ELSE l.holder END,"
                    + " expires_at = CASE WHEN {mayTake} THEN GREATEST(l.expires_at, r.now + r.ttl)"
                    + " ELSE l.expires_at END,"
                    + " waiters = CASE WHEN {mayTake} AND l.notified <> r.ticket THEN '{}'"
                    + " WHEN {mayTake} THEN array_remove(l.waiters, r.ticket)"
                    + " WHEN r.ticket = ANY (l.waiters) THEN l.waiters ELSE array_append(l.waiters, r.ticket) END,"
                    + " notified = CASE WHEN {mayTake} THEN NULL ELSE l.notified END"
                    + " FROM (SELECT ? AS id, CAST(? AS BIGINT) AS ticket, CAST(? AS BIGINT) AS ttl, {now} AS now) r"
                    + " WHERE l.name = ?"
                    + " RETURNING {own}, l.last_grant, GREATEST(l.expires_at, l.reserved_until) - r.now")
            .replace("{own}", OWN)
            .replace("{mayTake}", MAY_TAKE);
    /** Takes the lock if it is free for this request. Otherwise changes nothing. */
    private static final String TAKE =
            TAKE_OR_ENQUEUE.replace(" WHERE l.name = ?", " WHERE l.name = ? AND " + MAY_TAKE);

    private static final String TAKE_NEW = "INSERT INTO {table} (name, holder, last_grant, expires_at)"
            + " VALUES (?, ?, {now} * 1000, {now} + ?) ON CONFLICT DO NOTHING RETURNING last_grant";
    private static final String DEQUEUE =
            "UPDATE {table} SET waiters = array_remove(waiters, ?) WHERE name = ? AND ? = ANY (waiters)";
    private static final String FREE = "UPDATE {table} SET holder = '', expires_at = 0, notified = waiters[1],"
            + " waiters = array_remove(waiters, waiters[1]),"
            + " reserved_until = CASE WHEN waiters = '{}' THEN 0 ELSE {now} + " + RESERVED + " END";
    /** The notified waiter, and the next ones of about three clients. Each has up to 8 that wait with a lease. */
    private static final String TICKETS = "array_to_string(notified || waiters[1:24], ' ')";

    private static final String NEXT = " RETURNING " + TICKETS;
    /** Also passes on a notification, if the notified waiter leaves without having taken the lock. */
    private static final String RELEASE =
            FREE + " WHERE name = ? AND (" + HolderColumn.IS_ANY + " OR (holder = '' AND notified = ?))" + NEXT;
    /**
     * Does not wait until the release is on disk, only until others see it. If the server crashes before that, the lock
     * is free when its TTL is over, as after the crash of a client. The next grant waits for the disk, and so also for
     * this release. Not for a lease, which may last for hours.
     */
    private static final String RELEASE_QUICKLY = RELEASE + ", set_config('synchronous_commit', 'off', true)";

    private static final String RELEASE_AND_NOTIFY = RELEASE_QUICKLY + ", CASE WHEN notified IS NOT NULL THEN "
            + PostgreSqlNotifications.sending(TICKETS) + " END";

    private static final String TAKE_AWAY = FREE + SqlAdmin.HAS_GRANT + NEXT;
    private static final String ADD_FREE = "INSERT INTO {table} (name, holder, last_grant, expires_at)"
            + " VALUES (?, '', {now} * 1000, 0) ON CONFLICT DO NOTHING";
    private static final String FIRST_WAITER = "SELECT waiters[1] FROM {table} WHERE name = ? AND waiters <> '{}'";

    private static final String RENEW = "WITH unlocked AS MATERIALIZED (SELECT name FROM {table}" + HELD
            + " FOR NO KEY UPDATE SKIP LOCKED) UPDATE {table} l SET expires_at = {now} + ? FROM unlocked"
            + " WHERE l.name = unlocked.name RETURNING l.holder, l.last_grant";

    private static final Logger log = LoggerFactory.getLogger(PostgreSqlRows.class);

    private final AtomicBoolean hasWarned = new AtomicBoolean();

    /** False from a failure of {@link #RELEASE_AND_NOTIFY} until a separate notification has succeeded. */
    private volatile boolean canNotify = true;

    /** A released lock is reserved for the notified waiter. Others that asked then would only cost statements. */
    PostgreSqlRows(Statements sql, QualifiedTable table) {
        super(sql, table, "GREATEST(expires_at, reserved_until)", "array_to_string(waiters, ' ')");
    }

    @Override
    boolean notifies() {
        return true;
    }

    @Override
    Answer request(Statements sql, SqlRequest request, boolean waits) throws SQLException {
        String statement = waits ? TAKE_OR_ENQUEUE : TAKE;
        Optional<Answer> answer = update(sql, statement, request);
        if (answer.isEmpty()) {
            answer = sql.first(
                    row -> request.granted(row.getLong(1)),
                    text(TAKE_NEW),
                    request.nameBytes(),
                    request.id(),
                    request.ttlMillis());
        }
        if (answer.isEmpty()) {
            // If another client has created the row meanwhile, a waiting request must still get into the queue.
            answer = update(sql, statement, request);
        }
        return answer.orElseGet(() -> request.busy(UNKNOWN));
    }

    /** Runs a statement for the lock's row. Returns empty if there is no row, or if {@link #TAKE} found it taken. */
    private Optional<Answer> update(Statements sql, String statement, SqlRequest request) throws SQLException {
        return sql.first(
                row -> row.getBoolean(1) ? request.granted(row.getLong(2)) : request.busy(row.getLong(3)),
                text(statement),
                request.id(),
                request.ticket(),
                request.ttlMillis(),
                request.nameBytes());
    }

    @Override
    void release(Statements sql, SqlRequest request) throws SQLException {
        if (request.mayWait()) {
            sql.update(text(DEQUEUE), request.ticket(), request.nameBytes(), request.ticket());
        }
        List<Object> own = List.of(
                request.nameBytes(),
                HolderColumn.pattern(request.id()),
                HolderColumn.revoked(request.id()),
                request.ticket());
        if (request.mayHaveLease()) {
            runAndNotify(sql, RELEASE, own);
        } else if (!canNotify || !releaseAndNotify(sql, own)) {
            runAndNotify(sql, RELEASE_QUICKLY, own);
        }
    }

    /**
     * Returns false if the server has rejected the statement. A notification that fails undoes the release, for example
     * if the account lacks the right, or if the server's queue of notifications is full.
     */
    private boolean releaseAndNotify(Statements sql, List<Object> arguments) throws SQLException {
        try {
            var _ = sql.first(row -> true, text(RELEASE_AND_NOTIFY), arguments);
            return true;
        } catch (SQLException e) {
            requireRefusal(e);
            canNotify = false;
            return false;
        }
    }

    /** Throws the failure unless the server has answered with it. */
    private static void requireRefusal(SQLException failure) throws SQLException {
        if (failure instanceof SQLTimeoutException || SqlFailureKind.of(failure) == SqlFailureKind.LOST_CONNECTION) {
            throw failure;
        }
    }

    @Override
    boolean takeAway(Statements sql, List<Object> grant) throws SQLException {
        return runAndNotify(sql, TAKE_AWAY, grant);
    }

    /** Wakes the first waiter if its next poll may be too late. It asks again, and so learns of the new end. */
    @Override
    void endsIn(Statements sql, SqlRequest holder, Duration time) throws SQLException {
        if (time.compareTo(SqlWakeups.POLL_WITH_NOTIFICATIONS.multipliedBy(2)) < 0) {
            runAndNotify(sql, FIRST_WAITER, List.of(holder.nameBytes()));
        }
    }

    /** Runs a statement that returns tickets, and sends them. Returns whether the statement has found a row. */
    private boolean runAndNotify(Statements sql, String statement, List<Object> arguments) throws SQLException {
        Optional<String> tickets = sql.first(row -> row.getString(1), text(statement), arguments);
        if (tickets.isPresent() && !tickets.get().isEmpty()) {
            tryToNotify(sql, tickets.get());
        }
        return tickets.isPresent();
    }

    /** A rejected notification is no failure of the statement before it, which is committed. The waiters also poll. */
    private void tryToNotify(Statements sql, String tickets) throws SQLException {
        try {
            PostgreSqlNotifications.send(sql, tickets);
            canNotify = true;
        } catch (SQLException e) {
            requireRefusal(e);
            if (!hasWarned.getAndSet(true)) {
                log.warn(
                        "PostgreSQL refused to notify the waiters of a lock ({}). They find free locks later, by"
                                + " polling. Check that the account may execute pg_notify, and that the server's"
                                + " notification queue is not full",
                        SqlFailureKind.reason(e));
            }
        }
    }

    @Override
    void addFree(Statements sql, byte[] name) throws SQLException {
        sql.update(text(ADD_FREE), name);
    }

    @Override
    String firstRows(int limit) {
        return " LIMIT " + limit;
    }

    @Override
    List<String> renewSome(Statements sql, List<SqlRequest> requests, long ttlMillis) throws SQLException {
        return ids(holding(requests, sql, text(RENEW, requests), names(requests), ids(requests), ttlMillis));
    }

    /** Does nothing, because each release reserves the lock for a waiter. */
    @Override
    void reserve(Statements sql, List<SqlRequest> waiters, Map<String, Taken> taken) {}

    /** Does nothing, because a reservation belongs to the notified waiter, which ends it itself. */
    @Override
    void endReservation(Statements sql, SqlRequest request) {}
}
