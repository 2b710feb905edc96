package io.coordkit.jdbc.internal.timeout;

import io.coordkit.internal.concurrent.Threads;
import io.coordkit.internal.sql.Statements;
import io.coordkit.jdbc.internal.pool.NoConnectionException;
import io.coordkit.jdbc.internal.pool.RawConnection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Limits how long one thread of the application waits for a database. At the deadline, the thread's connections are
 * aborted. A thread without a connection is waiting in the pool, which only an interrupt can end. The application never
 * keeps that interrupt. Only {@link #overrun} is for other threads.
 */
public final class CallerDeadline {
    private final Thread caller = Thread.currentThread();
    private final long end;
    private final Threads threads;

    /** Guards the fields below. It is held during an abort, which must not hit a connection that is back in its pool. */
    private final ReentrantLock lock = new ReentrantLock();

    private final Map<LimitedStatements, Boolean> isAborted = new HashMap<>();
    private boolean hasInterrupted;
    private boolean isClosed;
    private @Nullable BooleanSupplier givesUp;

    public CallerDeadline(Duration limit, Threads threads) {
        this.end = System.nanoTime() + limit.toNanos();
        this.threads = threads;
    }

    public boolean hasPassed() {
        return System.nanoTime() - end >= 0;
    }

    /** Zero once the deadline has passed. */
    Duration timeLeft() {
        return Duration.ofNanos(Math.max(0, end - System.nanoTime()));
    }

    void add(LimitedStatements session) {
        session.limitBy(this);
        locked(() -> isAborted.put(session, false));
    }

    void remove(LimitedStatements session) {
        locked(() -> isAborted.remove(session));
    }

    /** Waits for a connection of the pool. Returns empty if the condition has ended that wait. */
    public Optional<RawConnection> borrowUnless(BooleanSupplier condition, Statements.Call<RawConnection> pool)
            throws SQLException {
        beginWait(condition);
        try {
            return Optional.of(pool.run());
        } catch (NoConnectionException e) {
            if (endWait() && !hasPassed()) {
                return Optional.empty();
            }
            throw e;
        } finally {
            endWait();
        }
    }

    /** Until {@link #endWait}, the watchdog asks the condition, and ends a wait for the pool once it is true. */
    public void beginWait(BooleanSupplier condition) {
        locked(() -> givesUp = condition);
    }

    /** Returns whether the watchdog has interrupted the caller, and takes that interrupt back. */
    public boolean endWait() {
        lock.lock();
        try {
            givesUp = null;
            if (!hasInterrupted) {
                return false;
            }
            hasInterrupted = false;
            var unusedFlag = Thread.interrupted();
            return true;
        } finally {
            lock.unlock();
        }
    }

    /** Ends an overdue wait for the pool. If connections are overdue, returns the task that aborts them. */
    Optional<Runnable> overrun() {
        if (!lock.tryLock()) {
            return Optional.empty();
        }
        try {
            boolean endsWait = isAborted.isEmpty() && (hasPassed() || (givesUp != null && givesUp.getAsBoolean()));
            if (endsWait && !isClosed && !caller.isInterrupted()) {
                hasInterrupted = true;
                caller.interrupt();
            }
            return hasPassed() && isAborted.containsValue(false) ? Optional.of(this::abortAll) : Optional.empty();
        } finally {
            lock.unlock();
        }
    }

    private void abortAll() {
        locked(() -> isAborted.replaceAll((session, wasAborted) -> {
            if (!wasAborted) {
                session.abort(threads);
            }
            return true;
        }));
    }

    void close() {
        locked(() -> isClosed = true);
        endWait();
    }

    private void locked(Runnable change) {
        lock.lock();
        try {
            change.run();
        } finally {
            lock.unlock();
        }
    }
}
