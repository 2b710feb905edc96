package io.coordkit.jdbc.internal.xa;

import io.coordkit.CoordException.Kind;
import io.coordkit.internal.logging.LogText;
import io.coordkit.txn.TxnException;
import java.sql.SQLException;
import java.sql.SQLTimeoutException;
import java.time.Duration;
import java.util.Deque;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedDeque;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The connection pool for the branches of one coordinator or participant in one database. Checks a connection before
 * its next use. The check takes a round trip, so it is left out for a connection that was used a moment ago, if the
 * begin of a branch shows a lost connection as well. After such a loss, all idle connections are checked.
 *
 * <p>After a switchover, the pool closes its idle connections at once, and the others when they are given back. See
 * {@link SwitchoverWatch}.
 *
 * <p>Only a borrower opens or checks connections, and only while it has time left. Commons Pool cannot promise that: it
 * replaces a discarded connection on the thread that discards it. Thread-safe.
 *
 * @param <C> a connection, with what the protocol of its database knows about it
 */
public final class XaPool<C extends XaPool.Member> {
    /** How long a connection counts as working after its last use. */
    private static final Duration FRESH = Duration.ofMillis(500);

    private static final Duration RECLAIM_EVERY = Duration.ofMillis(50);

    private final XaConnector connector;
    private final XaConnector.Work<C> setUp;
    private final int maxConnections;
    private final Duration maxWait;

    /** Each borrower has a permit, until it gives its connection back or discards it. */
    private final Semaphore permits;

    /** The connection that was used last comes first. */
    private final Deque<Idle<C>> idle = new ConcurrentLinkedDeque<>();

    /** The connections that were opened since the last switchover. No others are lent. */
    private volatile Set<XaSession> current = ConcurrentHashMap.newKeySet();

    /** When a connection was last found to be unusable. */
    private volatile long lastLoss = System.nanoTime();

    private volatile boolean isClosed;

    /** A connection in the pool. */
    public interface Member {
        XaSession session();

        /** Whether the begin of a branch fails if the connection is lost. Some drivers contact the server only later. */
        boolean startShowsLoss();
    }

    private record Idle<C>(C connection, long since) {}

    /**
     * @param setUp makes a new connection ready for branches
     * @param maxWait the longest wait for a free connection
     */
    public XaPool(XaConnector connector, XaConnector.Work<C> setUp, int maxConnections, Duration maxWait) {
        this.connector = connector;
        this.setUp = setUp;
        this.maxConnections = maxConnections;
        this.maxWait = maxWait;
        this.permits = new Semaphore(maxConnections);
        connector.switchover().onSwitchover(this::replaceAll);
    }

    /**
     * Returns a connection for one branch. Pass it exactly once to {@link #giveBack} or {@link #discard}.
     *
     * @param timeLeft the rest of the transaction's timeout. The check of one connection can take 2 s longer
     * @throws TxnException if no connection becomes free in time, or none can be opened
     */
    public C borrow(Supplier<Duration> timeLeft) {
        return borrow(timeLeft, null);
    }

    /** As above. While no connection is free, {@code reclaim} runs every 50 ms, and may discard lent ones. */
    public C borrow(Supplier<Duration> timeLeft, @Nullable Runnable reclaim) {
        if (!permits.tryAcquire()) {
            awaitPermit(timeLeft.get(), reclaim);
        }
        boolean isLent = false;
        try {
            C connection = idleOrNew(timeLeft);
            isLent = true;
            return connection;
        } catch (TxnException e) {
            throw e;
        } catch (SQLException | RuntimeException e) { // drivers throw both
            throw new TxnException(Kind.UNREACHABLE, noConnection() + " could be opened: " + e.getMessage(), e);
        } finally {
            if (!isLent) {
                permits.release();
            }
        }
    }

    private void awaitPermit(Duration timeLeft, @Nullable Runnable reclaim) {
        Duration wait = timeLeft.compareTo(maxWait) < 0 ? timeLeft : maxWait;
        try {
            if (!acquire(wait, reclaim)) {
                throw new TxnException(
                        Kind.UNREACHABLE,
                        noConnection() + " became free within " + LogText.duration(wait) + ": all " + maxConnections
                                + " are in use. Raise its max-connections, shorten transactions, or let all of them use their"
                                + " databases in one order",
                        null);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new TxnException(
                    Kind.UNREACHABLE,
                    "Interrupted while waiting for a connection to database '" + connector.database() + "'",
                    e);
        }
    }

    private boolean acquire(Duration wait, @Nullable Runnable reclaim) throws InterruptedException {
        long end = System.nanoTime() + wait.toNanos();
        while (reclaim != null && end - System.nanoTime() > RECLAIM_EVERY.toNanos()) {
            reclaim.run();
            if (permits.tryAcquire(RECLAIM_EVERY.toNanos(), TimeUnit.NANOSECONDS)) {
                return true;
            }
        }
        return permits.tryAcquire(end - System.nanoTime(), TimeUnit.NANOSECONDS);
    }

    private String noConnection() {
        return "No connection to database '" + connector.database() + "'";
    }

    private C idleOrNew(Supplier<Duration> timeLeft) throws SQLException {
        while (true) {
            Duration left = timeLeft.get();
            if (isClosed) {
                throw new SQLException("its pool is closed");
            } else if (left.isZero()) {
                throw new SQLTimeoutException("no time is left");
            }
            Idle<C> next = idle.pollFirst();
            if (next == null) {
                return connect(left);
            } else if (isCurrent(next.connection())
                    && (isFresh(next) || next.connection().session().isValid())) {
                return next.connection();
            }
            close(next.connection());
        }
    }

    private C connect(Duration timeLeft) throws SQLException {
        Set<XaSession> before = current; // a switchover may be noticed during the login
        C connection = connector.connect(timeLeft, setUp);
        before.add(connection.session());
        return connection;
    }

    private boolean isCurrent(C connection) {
        return current.contains(connection.session());
    }

    private boolean isFresh(Idle<C> next) {
        return next.connection().startShowsLoss()
                && System.nanoTime() - next.since() < FRESH.toNanos()
                && next.since() - lastLoss > 0;
    }

    public void giveBack(C connection) {
        if (!isCurrent(connection)) {
            discard(connection);
            return;
        }
        idle.addFirst(new Idle<>(connection, System.nanoTime()));
        permits.release();
        if (isClosed) {
            closeIdle();
        }
    }

    /** Whether a borrowed connection without a branch works, and its server is not read-only. Takes a round trip. */
    public boolean isUsable(C connection) {
        return connector.switchover().isUsable(connection.session());
    }

    /** Closes a connection that must not be used again. */
    public void discard(C connection) {
        lastLoss = System.nanoTime();
        close(connection);
        permits.release();
    }

    private void close(C connection) {
        current.remove(connection.session());
        connection.session().close();
    }

    private void replaceAll() {
        current = ConcurrentHashMap.newKeySet();
        closeIdle();
    }

    /** Closes idle connections at once. Connections that are in use are closed when they are given back. */
    public void close() {
        isClosed = true;
        permits.release(); // a waiting borrower fails, and leaves this permit to the next one
        closeIdle();
    }

    private void closeIdle() {
        for (Idle<C> next = idle.pollFirst(); next != null; next = idle.pollFirst()) {
            close(next.connection());
        }
    }
}
