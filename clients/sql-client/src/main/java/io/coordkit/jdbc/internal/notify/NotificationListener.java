package io.coordkit.jdbc.internal.notify;

import io.coordkit.internal.concurrent.Backoff;
import io.coordkit.jdbc.internal.SqlClient;
import io.coordkit.jdbc.internal.SqlExecutor;
import io.coordkit.jdbc.internal.SqlSession;
import io.coordkit.jdbc.internal.background.BackgroundLoop;
import io.coordkit.jdbc.internal.pool.ConnectionUse;
import io.coordkit.jdbc.internal.timeout.StatementTimeouts;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Collections;
import java.util.Set;
import java.util.WeakHashMap;
import java.util.concurrent.CopyOnWriteArraySet;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Receives PostgreSQL's notifications for all components on one pool, on one thread and one connection. It has both only
 * while a subscriber is active. Subscribers also poll, so it can always give its connection back. It does that if the
 * pool is exhausted. It also exchanges the connection regularly. So the pool reports no leak, and a connection that has
 * silently died is noticed.
 *
 * <p>Waiters for locks get a connection from any pool, because they poll much more often without it. {@link Hints} get
 * one only while there is {@link ListenerRoom}. Thread-safe.
 */
public final class NotificationListener {
    private static final Duration STEP = Duration.ofMillis(50);
    private static final Duration PAUSE = Duration.ofSeconds(1);
    private static final Duration CLOSE_WAIT = Duration.ofSeconds(1);

    /** In a small pool, a lock client's own requests take the last connection for a moment. */
    private static final Duration EXHAUSTED_AT_MOST = Duration.ofSeconds(1);

    private static final String READ_ONLY = "25006";
    private static final StatementTimeouts LIMITS = StatementTimeouts.atMost(Duration.ofSeconds(5));
    private static final Backoff NEXT_PROBE = Backoff.forFailures(Duration.ofSeconds(10), Duration.ofHours(1));
    private static final Backoff HINTS_AFTER_FAILURE = Backoff.forFailures(PAUSE, Duration.ofSeconds(25));
    private static final Logger log = LoggerFactory.getLogger(NotificationListener.class);

    /** Static, because components that share a pool may share nothing else. Guarded by itself. */
    private static final Set<NotificationListener> ALL = Collections.newSetFromMap(new WeakHashMap<>());

    private final SqlClient client;
    private final SqlExecutor executor;
    private final NotificationProbe probe;
    private final ListenerRoom room;
    private final BackgroundLoop loop;
    private final Set<Subscriber> subscribers = new CopyOnWriteArraySet<>();

    /** Held while the listener has a connection. */
    private final ReentrantLock running = new ReentrantLock(true);

    private volatile Set<String> channels = Set.of();

    // Only the loop's thread uses these.
    private boolean isProbed;
    private int failedProbes;
    private int failures;
    private long probeAt = System.nanoTime();
    private long hintsAt = probeAt;

    /** The listener's thread calls these methods, so they must not block. */
    public interface Subscriber {
        /** A plain SQL identifier. */
        String channel();

        /** Whether it wants notifications now. Call {@link NotificationListener#start} when this becomes true. */
        boolean isActive();

        /** Whether the listener may take a connection for it only while the pool has room. */
        boolean needsRoom();

        /** The listener has begun to listen on the channel. It may have missed notifications before. */
        void listening();

        /** Any account of the database can send any payload. */
        void received(String payload);
    }

    private NotificationListener(SqlClient client) {
        this.client = client;
        this.executor = client.sqlExecutor(ConnectionUse.STATEMENTS, LIMITS);
        this.probe = new NotificationProbe(executor, client.executor("coordkit-sql-probe", 1));
        this.room = new ListenerRoom(executor.connections());
        this.loop = new BackgroundLoop(
                client.threads(),
                "coordkit-sql-listener",
                "Listening for notifications has failed",
                Duration.ZERO,
                this::run);
    }

    /** Returns the listener of the client's pool. Call this after {@link SqlClient#start}, and only on PostgreSQL. */
    public static NotificationListener of(SqlClient client) {
        synchronized (ALL) {
            NotificationListener listener = ALL.stream()
                    .filter(each -> each.client.sharesConnectionsWith(client))
                    .findFirst()
                    .orElseGet(() -> new NotificationListener(client));
            ALL.add(listener);
            return listener;
        }
    }

    /** A second call does nothing. */
    public void add(Subscriber subscriber) {
        subscribers.add(subscriber);
    }

    /** Starts to listen, if a subscriber is active. */
    public void start() {
        loop.runWhile(() -> isRequired() || (!wanted().isEmpty() && !room.isPoolClosed()));
    }

    public boolean isListeningOn(String channel) {
        return channels.contains(channel);
    }

    /**
     * After the last active subscriber, this waits a moment until the connection is back. The application may close its
     * pool next, and the pool would warn of a statement that fails then. The thread ends soon after.
     */
    public void remove(Subscriber subscriber) {
        try {
            if (subscribers.remove(subscriber)
                    && wanted().isEmpty()
                    && running.tryLock(CLOSE_WAIT.toNanos(), TimeUnit.NANOSECONDS)) {
                running.unlock();
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private Set<String> wanted() {
        return subscribers.stream()
                .filter(each -> each.isActive() && (!each.needsRoom() || room.exists()))
                .map(Subscriber::channel)
                .collect(Collectors.toSet());
    }

    private boolean isRequired() {
        return subscribers.stream().anyMatch(each -> each.isActive() && !each.needsRoom());
    }

    private void run() {
        running.lock();
        try {
            long now = System.nanoTime();
            boolean mayBorrow = isRequired() ? !executor.isPoolExhausted() : now - hintsAt >= 0 && room.isLeftAfter(1);
            if (now - probeAt < 0) {
                loop.pause(PAUSE);
            } else if (!mayBorrow || !listenOnOneConnection()) {
                loop.pause(isRequired() ? PAUSE : STEP);
            }
        } finally {
            running.unlock();
        }
    }

    /** Returns whether the next connection can be borrowed at once. */
    private boolean listenOnOneConnection() {
        String anyChannel = wanted().stream().findFirst().orElse(null);
        if (anyChannel == null) {
            return true;
        }
        try (SqlSession session = executor.hold()) {
            room.taken();
            try {
                long until = System.nanoTime() + executor.longestHold().toNanos();
                requirePrimary(session);
                return !executor.isPoolExhausted() && isReached(session, anyChannel) && listen(session, until);
            } catch (SQLException e) {
                session.failed(e);
                throw e;
            } finally {
                room.givenBack();
            }
        } catch (SQLException | RuntimeException e) { // drivers and pools throw both
            log.debug("{}: listening for notifications failed; polls find the work meanwhile", client.database(), e);
            isProbed = false;
            hintsAt = System.nanoTime() + HINTS_AFTER_FAILURE.after(++failures).toNanos();
            return false;
        }
    }

    /** After a switchover, the old primary may accept a listener, but never notifies it. This failure drops the connection. */
    private static void requirePrimary(SqlSession session) throws SQLException {
        if (session.dialect().isReadOnly(session)) {
            throw new SQLException("The server of the listener's connection is read-only", READ_ONLY);
        }
    }

    private boolean isReached(SqlSession session, String channel) throws SQLException {
        isProbed = isProbed || probe.reaches(session, channel);
        if (isProbed) {
            failedProbes = 0; // otherwise each short fault would lengthen the pause after the next one
            failures = 0;
        } else {
            if (failedProbes++ == 0) {
                log.info(
                        "{} delivers no notifications, probably because of a pooler. So this process polls for released"
                                + " locks, and for the signals and messages of other processes",
                        client.database());
            }
            probeAt = System.nanoTime() + NEXT_PROBE.after(failedProbes).toNanos();
        }
        return isProbed;
    }

    /** Returns false if others need the connection. */
    private boolean listen(SqlSession session, long until) throws SQLException {
        // An open session keeps the watchdog's thread alive. The network timeout still limits LISTEN and UNLISTEN.
        executor.connections().watchdog().forget(session);
        try (ListeningSession listening = new ListeningSession(session)) {
            try {
                return receive(listening, until);
            } finally {
                channels = Set.of();
            }
        }
    }

    private boolean receive(ListeningSession listening, long until) throws SQLException {
        long hadRoomAt = System.nanoTime();
        while (System.nanoTime() - until < 0 && follow(listening)) {
            for (ListeningSession.Notification notification : listening.await(STEP)) {
                subscribers.stream()
                        .filter(each -> each.channel().equals(notification.channel()))
                        .forEach(each -> each.received(notification.payload()));
            }
            long now = System.nanoTime();
            hadRoomAt = executor.isPoolExhausted() ? hadRoomAt : now;
            if (isRequired() ? now - hadRoomAt > EXHAUSTED_AT_MOST.toNanos() : !room.isLeftAfter(0)) {
                return false;
            }
        }
        return true;
    }

    /** Listens on the channels that are wanted now. Returns false if there is none. */
    private boolean follow(ListeningSession listening) throws SQLException {
        Set<String> before = channels;
        Set<String> wanted = wanted();
        listening.listenOn(wanted);
        channels = wanted;
        subscribers.stream()
                .filter(each -> wanted.contains(each.channel()) && !before.contains(each.channel()))
                .forEach(Subscriber::listening);
        return !wanted.isEmpty();
    }
}
