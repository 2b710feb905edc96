package io.coordkit.jdbc.internal.search;

import io.coordkit.internal.logging.LogText;
import io.coordkit.internal.sql.SqlFailureKind;
import io.coordkit.internal.sql.Statements;
import io.coordkit.jdbc.internal.SqlExecutor;
import io.coordkit.jdbc.internal.timeout.CallerDeadline;
import java.sql.SQLException;
import java.time.Duration;

/**
 * One wait of a caller for a connection of the application's data source.
 *
 * <p>Callers may hold the whole pool while they wait for Coordkit. The reserved connection cannot serve them, because no
 * wrapper has prepared it for them. So it goes back to the pool once the wait has stalled. Another thread may take it
 * there, so the wait also has a limit. Only the watchdog calls {@link #check}, and only the caller the other methods.
 */
final class PoolWait {
    /** A pool that gives no connection for this long may be blocked, and not only busy. */
    static final Duration STALL = Duration.ofMillis(500);

    /** Leaves time to return the reserved connection. */
    private static final Duration LEAST = STALL.multipliedBy(2);

    private final SqlExecutor executor;
    private final CallerDeadline deadline;
    private final Duration limit;
    private final long began = System.nanoTime();
    private Duration nextRelief = STALL;
    private boolean isOver;

    PoolWait(SqlExecutor executor, CallerDeadline deadline, Duration limit) {
        this.executor = executor;
        this.deadline = deadline;
        this.limit = limit.compareTo(LEAST) < 0 ? LEAST : limit;
    }

    /** Runs a call that first borrows. If it does more, it must call {@link #end} as soon as it has its connection. */
    <T> T during(Statements.Call<T> call) throws SQLException {
        deadline.beginWait(this::check);
        try {
            return call.run();
        } catch (SQLException | RuntimeException e) {
            boolean hasPoolFailed = SqlFailureKind.cause(e).isPresent() && executor.isPoolExhausted();
            if (!isOver
                    && (deadline.endWait()
                            || (hasPoolFailed && !Thread.currentThread().isInterrupted()))) {
                throw new CallerConnections.NoConnection(LogText.duration(waited()), e);
            }
            throw e;
        } finally {
            end();
        }
    }

    void end() {
        if (!isOver) {
            isOver = true;
            deadline.endWait();
        }
    }

    /** Returns whether to give up. */
    private boolean check() {
        Duration waited = waited();
        if (waited.compareTo(nextRelief) > 0 && mayBeBlocked()) {
            nextRelief = waited.plus(STALL); // a step may be using the connection now
            executor.connections().threads().start("coordkit-sql-return", executor::returnReservedToPool);
        }
        return waited.compareTo(limit) > 0;
    }

    /** A pool that does not even count the reserved connection cannot tell its load. */
    private boolean mayBeBlocked() {
        return executor.isIndependent() && (executor.isPoolExhausted() || executor.connectionsInUse() == 0);
    }

    private Duration waited() {
        return Duration.ofNanos(System.nanoTime() - began);
    }
}
