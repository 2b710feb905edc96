package io.coordkit.lock.sql;

import io.coordkit.internal.concurrent.Backoff;
import io.coordkit.internal.concurrent.Threads;
import io.coordkit.jdbc.internal.SqlExecutor;
import io.coordkit.jdbc.internal.SqlSession;
import io.coordkit.jdbc.internal.background.BackgroundLoop;
import java.sql.SQLException;
import java.time.Duration;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Receives the notifications for the waiters of one client, on a thread and a connection of its own. Waiters poll while
 * it does not listen, so it can always give its connection back. It does that if the pool is exhausted. It also
 * exchanges the connection regularly. So the pool reports no leak, and a connection that has silently died is noticed.
 * Thread-safe.
 */
final class ReleaseListener {
    private static final Duration STEP = Duration.ofMillis(50);
    /** In a small pool, the client's own requests take the last connection for a moment. */
    private static final Duration EXHAUSTED_AT_MOST = Duration.ofSeconds(1);

    private static final String READ_ONLY = "25006";
    private static final Backoff NEXT_PROBE = Backoff.forFailures(Duration.ofSeconds(10), Duration.ofHours(1));
    private static final Logger log = LoggerFactory.getLogger(ReleaseListener.class);

    private final SqlDatabase database;
    private final SqlExecutor executor;
    private final ReleaseNotifications notifications;
    private final SqlWakeups waiters;
    private final BackgroundLoop loop;
    private volatile boolean isListening;

    // Only the loop's thread uses these.
    private boolean isProbed;
    private int failedProbes;
    private long probeAt = System.nanoTime();

    ReleaseListener(
            SqlDatabase database,
            SqlExecutor executor,
            ReleaseNotifications notifications,
            SqlWakeups waiters,
            Threads threads) {
        this.database = database;
        this.executor = executor;
        this.notifications = notifications;
        this.waiters = waiters;
        this.loop = new BackgroundLoop(
                threads,
                "coordkit-lock-sql-listener",
                "Listening for released locks has failed",
                Duration.ZERO,
                () -> waiters.unlessClosed(this::run));
    }

    void start() {
        loop.runWhile(waiters::isActive);
    }

    boolean isListening() {
        return isListening;
    }

    private void run() {
        if (System.nanoTime() - probeAt < 0 || executor.isPoolExhausted() || !listenOnOneConnection()) {
            loop.pause(SqlWakeups.AFTER_FAILURE);
        }
    }

    /** Returns whether the next connection can be borrowed at once. */
    private boolean listenOnOneConnection() {
        try (SqlSession session = executor.hold()) {
            long until = System.nanoTime() + executor.longestHold().toNanos();
            try {
                requirePrimary(session);
                return !executor.isPoolExhausted() && probe(session) && listen(session, until);
            } catch (SQLException e) {
                session.failed(e);
                throw e;
            }
        } catch (SQLException | RuntimeException e) { // the probe's calls throw unchecked exceptions
            log.debug("{}: listening for released locks failed; waiters poll meanwhile", database.label(), e);
            isProbed = false;
            return false;
        }
    }

    /** After a switchover, the old primary may accept a listener, but never notifies it. This failure drops the connection. */
    private static void requirePrimary(SqlSession session) throws SQLException {
        if (session.dialect().isReadOnly(session)) {
            throw new SQLException("The server of the listener's connection is read-only", READ_ONLY);
        }
    }

    private boolean probe(SqlSession session) throws SQLException {
        isProbed = isProbed || notifications.reach(session, database);
        if (isProbed) {
            failedProbes = 0; // otherwise each short fault would lengthen the pause after the next one
        } else {
            if (failedProbes++ == 0) {
                log.info("{} delivers no notifications, so waiters poll for their locks", database.label());
            }
            probeAt = System.nanoTime() + NEXT_PROBE.after(failedProbes).toNanos();
        }
        return isProbed;
    }

    /** Returns false if others need the connection. */
    private boolean listen(SqlSession session, long until) throws SQLException {
        try (ReleaseNotifications.Subscription subscription = notifications.listen(session)) {
            isListening = true;
            waiters.pollSoon(); // a lock may have become free before
            try {
                return receive(subscription, until);
            } finally {
                isListening = false;
            }
        }
    }

    private boolean receive(ReleaseNotifications.Subscription subscription, long until) throws SQLException {
        long hadRoomAt = System.nanoTime();
        while (waiters.isActive() && System.nanoTime() - until < 0) {
            subscription.await(STEP).forEach(waiters::released);
            if (!executor.isPoolExhausted()) {
                hadRoomAt = System.nanoTime();
            } else if (System.nanoTime() - hadRoomAt > EXHAUSTED_AT_MOST.toNanos()) {
                return false;
            }
        }
        return true;
    }
}
