package io.coordkit.txn.twophase.internal.database;

import io.coordkit.internal.sql.Statements;
import java.sql.SQLException;
import java.time.Duration;

/**
 * The {@code wait_timeout} of one session on MySQL or MariaDB. After that time without a statement, the server closes the
 * session and rolls its open branch back. The value is the database's idle timeout, except around a last-resource
 * commit, and in a branch that keeps the session's own limits.
 *
 * <p>Most transactions of an application have the same timeout, and so need the same value. So a connection that is in
 * constant use keeps the short value, which saves two statements each time. If the load ends, the server closes that
 * connection earlier than usual, and the pool replaces it. Thread-safe for one branch at a time.
 */
final class WaitTimeout {
    /** A connection is in constant use if a branch begins this soon after the one before has ended. */
    private static final Duration SOON = Duration.ofMillis(500);

    private final Statements session;
    private final long usualSeconds;
    private final long ownSeconds;
    private volatile long seconds;
    private volatile long lastEnd = System.nanoTime() - SOON.toNanos();
    private volatile boolean isInConstantUse;

    private WaitTimeout(Statements session, Duration idleTimeout, long ownSeconds) {
        this.ownSeconds = ownSeconds;
        this.session = session;
        this.usualSeconds = idleTimeout.toSeconds();
    }

    /** Sets the usual value on a new connection. */
    static WaitTimeout set(Statements session, Duration idleTimeout) throws SQLException {
        long own = session.one(row -> row.getLong(1), "SELECT @@session.wait_timeout");
        WaitTimeout timeout = new WaitTimeout(session, idleTimeout, own);
        timeout.change(timeout.usualSeconds);
        return timeout;
    }

    /** Makes sure that a value of an earlier branch does not end this one before its timeout. */
    void beforeBranch(BranchMode mode, Duration timeLeft) throws SQLException {
        isInConstantUse = System.nanoTime() - lastEnd < SOON.toNanos();
        if (mode.keepsSessionLimits()) {
            change(ownSeconds);
        } else if (seconds < roundedUp(timeLeft) || seconds > usualSeconds) {
            change(usualSeconds);
        }
    }

    /** Whether the usual value lets a branch wait for the rest of its timeout. */
    boolean allows(Duration timeLeft) {
        return timeLeft.toSeconds() < usualSeconds;
    }

    void shortenTo(Duration timeLeft) throws SQLException {
        change(roundedUp(timeLeft));
    }

    void afterBranch() throws SQLException {
        if (!isInConstantUse && seconds < usualSeconds && seconds != ownSeconds) {
            change(usualSeconds);
        }
        lastEnd = System.nanoTime();
    }

    private static long roundedUp(Duration time) {
        return time.toSeconds() + 1;
    }

    private void change(long wanted) throws SQLException {
        if (wanted != seconds) {
            seconds = -1; // unknown if the statement fails
            session.execute("SET SESSION wait_timeout = " + wanted);
            seconds = wanted;
        }
    }
}
