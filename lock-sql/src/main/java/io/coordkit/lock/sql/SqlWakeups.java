package io.coordkit.lock.sql;

import io.coordkit.internal.sql.Statements;
import io.coordkit.jdbc.internal.SqlClient;
import io.coordkit.jdbc.internal.SqlSession;
import io.coordkit.jdbc.internal.background.BackgroundLoop;
import io.coordkit.jdbc.internal.notify.NotificationListener;
import io.coordkit.lock.internal.backend.OwnWaiters;
import java.sql.SQLException;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Wakes the waiters of one client when their locks may be free. It has a thread while a lock is busy for a waiter, and a
 * little longer. It borrows a connection for each poll.
 *
 * <p>While the {@link NotificationListener} listens, a release wakes the next waiter at once. In addition, one query for all
 * names looks for free locks: when a lock has expired, and every 5 s. So it also finds locks whose notification was
 * lost, because the releasing client died before it sent the notification, or because the notified client had died. The
 * clients that come next in the queue look sooner: when the lock is no longer reserved for the notified client. A
 * waiter that has missed its notification is no longer in the queue. The query finds that too, and the waiter asks
 * again.
 *
 * <p>Without notifications, the same query runs more often. Its interval is a tenth of the time for which the latest
 * waiter has waited, between 5 ms and 1 s. So polling makes a wait longer by a tenth at most, and many clients that
 * wait for a long time cost the database little. Each interval is made longer by a random part, so that clients do not
 * all ask at the same time. A waiter that has waited for 100 ms also reserves its lock at each poll. The client
 * that had the lock last then leaves it free until the next poll. Before that, the poll itself requests the lock.
 * Thread-safe.
 */
final class SqlWakeups implements NotificationListener.Subscriber, AutoCloseable {
    static final Duration MIN_POLL = Duration.ofMillis(5);
    static final Duration MAX_POLL = Duration.ofSeconds(1);
    static final Duration POLL_WITH_NOTIFICATIONS = Duration.ofSeconds(5);

    /** When a released lock is no longer reserved for the notified waiter, in milliseconds. */
    private static final long RESERVATION_OVER = PostgreSqlRows.RESERVED + 50;

    /** A waiter that was woken is woken again if its lock is still free after this time, in milliseconds. */
    private static final long TIME_TO_TAKE = 100;

    /** A waiter reserves its lock only after this time. Until then, the lock is never idle because of the waiter. */
    private static final Duration LONG_WAIT = Duration.ofMillis(100);

    private static final int PART_OF_WAIT = 10;
    private static final Duration MIN_STEP = Duration.ofMillis(5);
    private static final Duration MAX_STEP = Duration.ofMillis(50);
    private static final Duration AFTER_FAILURE = Duration.ofSeconds(1);
    private static final Duration LINGER = Duration.ofSeconds(10);
    private static final Duration CLOSE_WAIT = Duration.ofSeconds(1);
    private static final Logger log = LoggerFactory.getLogger(SqlWakeups.class);

    private final SqlDatabase database;
    private final LockRows rows;
    private final Optional<NotificationListener> listener;
    private final BackgroundLoop loop;
    private final Map<Long, SqlRequest> waiting = new ConcurrentHashMap<>();
    /** The same requests, if the database has no queue for them. */
    private final OwnWaiters<SqlRequest> unqueued = new OwnWaiters<>();

    private final AtomicBoolean isPollDue = new AtomicBoolean();
    private final ReentrantLock running = new ReentrantLock();
    private volatile long neededAt = System.nanoTime() - LINGER.toNanos();
    private volatile boolean closed;

    // Only the loop's thread uses these.
    private long polledAt = System.nanoTime() - POLL_WITH_NOTIFICATIONS.toNanos();
    private double randomPart = 1;

    SqlWakeups(SqlDatabase database, LockRows rows, SqlClient client) {
        this.database = database;
        this.rows = rows;
        this.loop = new BackgroundLoop(
                client.threads(),
                "coordkit-lock-sql-waiters",
                "Looking for released locks has failed",
                Duration.ZERO,
                this::watch);
        this.listener = rows.notifies() ? Optional.of(NotificationListener.of(client)) : Optional.empty();
        listener.ifPresent(shared -> shared.add(this));
    }

    /** Adds a request that may have to wait. Returns true if it must yield to an earlier waiter of this client. */
    boolean add(SqlRequest request) {
        waiting.put(request.ticket(), request);
        return !rows.notifies() && unqueued.add(request.name(), request);
    }

    void remove(SqlRequest request) {
        waiting.remove(request.ticket());
        unqueued.remove(request.name(), request);
    }

    /** Wakes this client's first waiter for a lock that the client has released, unless the database does that. */
    void wakeFirst(String name) {
        unqueued.first(name).ifPresent(SqlRequest::wake);
    }

    /** Starts to look for released locks, because a request has to wait. */
    void start() {
        neededAt = System.nanoTime();
        loop.runWhile(this::isActive);
        listener.ifPresent(NotificationListener::start);
    }

    @Override
    public String channel() {
        return PostgreSqlNotifications.CHANNEL;
    }

    @Override
    public boolean needsRoom() {
        return false;
    }

    /** Whether there are waiters, or were a short time ago. */
    @Override
    public boolean isActive() {
        return !closed && (!waiting.isEmpty() || System.nanoTime() - neededAt < LINGER.toNanos());
    }

    /** A lock may have become free before, so the next poll does not wait for the usual interval. */
    @Override
    public void listening() {
        isPollDue.set(true);
    }

    @Override
    public void received(String payload) {
        PostgreSqlNotifications.release(payload).ifPresent(this::released);
    }

    private void released(PostgreSqlNotifications.Release release) {
        waiting(release.notified()).ifPresent(SqlRequest::wake);
        release.next().forEach(ticket -> waiting(ticket).ifPresent(each -> each.setBusyAtMost(RESERVATION_OVER)));
    }

    /** Waits for a moment, and then polls if that is due. */
    private void watch() {
        boolean isNotified =
                listener.filter(shared -> shared.isListeningOn(channel())).isPresent();
        Duration interval = isNotified ? POLL_WITH_NOTIFICATIONS : pollInterval();
        long pollAt = polledAt + (long) (interval.toNanos() * randomPart);
        LockSupport.parkNanos(untilNextLook(pollAt).toNanos());
        if (waiting.isEmpty()) {
            return;
        }
        long now = System.nanoTime();
        neededAt = now;
        if (isPollDue.getAndSet(false) || now - pollAt >= 0 || hasExpiredLock(now)) {
            unlessClosed(() -> poll(isNotified));
            polledAt = now;
            randomPart = 1 + ThreadLocalRandom.current().nextDouble() / 2;
        }
    }

    private void poll(boolean isNotified) {
        try {
            database.call(session -> {
                        if (isNotified || !takeForNewWaiter(session)) {
                            wakeWaitersOfFreeLocks(session);
                        }
                        return this;
                    })
                    .join();
        } catch (CompletionException e) {
            // The waiters repeat their requests, which then report the failure to their callers.
            waiting.values().forEach(SqlRequest::wake);
            log.debug("{}: looking for released locks failed and is repeated", database.label(), e);
            isPollDue.set(true);
            loop.pause(AFTER_FAILURE);
        }
    }

    /** How long to wait before the next look at the waiters, which may have changed meanwhile. */
    private static Duration untilNextLook(long pollAt) {
        long nanos = Math.min(Math.max(pollAt - System.nanoTime(), MIN_STEP.toNanos()), MAX_STEP.toNanos());
        return Duration.ofNanos(nanos);
    }

    private Optional<SqlRequest> waiting(long ticket) {
        return Optional.ofNullable(waiting.get(ticket));
    }

    private boolean hasExpiredLock(long now) {
        return waiting.values().stream().anyMatch(each -> now - each.busyUntil() >= 0);
    }

    private Duration pollInterval() {
        long now = System.nanoTime();
        long waited = waiting.values().stream()
                .mapToLong(each -> now - each.waitsSince())
                .min()
                .orElse(0);
        long nanos = Math.min(Math.max(waited / PART_OF_WAIT, MIN_POLL.toNanos()), MAX_POLL.toNanos());
        return Duration.ofNanos(nanos);
    }

    /**
     * Requests the lock for the first waiter, if all wait for the same lock and one of them is new. Changes of a row take
     * turns in the database, so this request comes before that of a client which has just released the lock and wants it
     * again. A query would find the lock free, but the next request would come too late.
     *
     * @return whether this is all that the poll has to do, because no waiter must reserve the lock
     */
    private boolean takeForNewWaiter(SqlSession session) throws SQLException {
        List<SqlRequest> all = List.copyOf(waiting.values());
        long now = System.nanoTime();
        Predicate<SqlRequest> isNew = each -> now - each.waitsSince() < LONG_WAIT.toNanos();
        if (all.stream().noneMatch(isNew)
                || all.stream().map(SqlRequest::name).distinct().count() > 1) {
            return false;
        }
        SqlRequest first = all.stream().reduce(SqlWakeups::older).orElseThrow();
        first.takeAndWake(() -> database.request(session, first, true));
        return isNew.test(first);
    }

    private static SqlRequest older(SqlRequest one, SqlRequest other) {
        return one.waitsSince() - other.waitsSince() <= 0 ? one : other;
    }

    private void wakeWaitersOfFreeLocks(Statements sql) throws SQLException {
        Set<String> names = waiting.values().stream().map(SqlRequest::name).collect(Collectors.toSet());
        Map<String, LockRows.Taken> taken = rows.taken(sql, names);
        Map<String, SqlRequest> first = new HashMap<>();
        for (SqlRequest each : waiting.values()) {
            LockRows.Taken lock = taken.get(each.name());
            if (lock != null && lock.hasForgotten(each)) {
                each.setBusy(TIME_TO_TAKE);
                each.wake();
            } else if (lock != null) {
                each.setBusy(lock.left());
            } else if (names.contains(each.name())) {
                each.setBusy(TIME_TO_TAKE);
                first.merge(each.name(), each, SqlWakeups::older);
            }
        }
        long now = System.nanoTime();
        List<SqlRequest> overdue = waiting.values().stream()
                .filter(each -> now - each.waitsSince() >= LONG_WAIT.toNanos())
                .toList();
        rows.reserve(sql, overdue, taken);
        for (SqlRequest each : overdue) {
            // The reservation of a waiter that has left meanwhile would only keep others from a free lock.
            if (!waiting.containsKey(each.ticket())) {
                rows.endReservation(sql, each);
            }
        }
        // Only one can get the lock. If the first does not take it, the next poll wakes again.
        first.values().forEach(SqlRequest::wake);
    }

    /** Runs background work that uses a connection, so that {@link #close} can wait for it. */
    private void unlessClosed(Runnable work) {
        running.lock();
        try {
            if (!closed) {
                work.run();
            }
        } finally {
            running.unlock();
        }
    }

    /**
     * Waits a moment until the listener and the poll have returned their connections. The application may close its pool
     * next, and the pool would warn of a statement that fails then. The threads end soon after.
     */
    @Override
    public void close() {
        closed = true;
        listener.ifPresent(shared -> shared.remove(this));
        try {
            if (running.tryLock(CLOSE_WAIT.toNanos(), TimeUnit.NANOSECONDS)) {
                running.unlock();
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
