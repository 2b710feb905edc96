package io.coordkit.jdbc.internal.timeout;

import io.coordkit.internal.concurrent.Threads;
import io.coordkit.jdbc.internal.background.BackgroundLoop;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Finds statements that take too long, and has them ended on the server. A server does not notice that its client has
 * stopped waiting. It would keep the statement's session and locks, and each repetition would add another session.
 *
 * <p>One thread scans the open sessions, while there are any. A timer for each statement would wake a thread each time.
 * Thread-safe.
 */
public final class StatementWatchdog {
    private static final Duration SCAN_EVERY = Duration.ofMillis(100);
    private static final int IDLE_SCANS = 10;

    private final Threads threads;
    private final Set<LimitedStatements> open = ConcurrentHashMap.newKeySet();
    private final Map<Thread, CallerDeadline> callers = new ConcurrentHashMap<>();
    private final BackgroundLoop loop;

    /** Only the loop's thread writes this field. */
    private volatile int idleScans;

    public StatementWatchdog(Threads threads) {
        this.threads = threads;
        this.loop = new BackgroundLoop(
                threads,
                "coordkit-sql-limits",
                "Statements that take too long could not be cancelled",
                SCAN_EVERY,
                this::scan);
    }

    public void watch(LimitedStatements session) {
        open.add(session);
        ofThisThread().ifPresent(deadline -> deadline.add(session));
        keepScanning();
    }

    /** Applies the deadline to all sessions that this thread opens, until it runs the result. */
    public Runnable begin(CallerDeadline deadline) {
        CallerDeadline outer = callers.put(Thread.currentThread(), deadline);
        keepScanning();
        return () -> {
            callers.compute(Thread.currentThread(), (thread, mine) -> outer);
            deadline.close();
        };
    }

    private Optional<CallerDeadline> ofThisThread() {
        return Optional.ofNullable(callers.get(Thread.currentThread()));
    }

    private void keepScanning() {
        loop.runWhile(() -> !open.isEmpty() || !callers.isEmpty() || idleScans < IDLE_SCANS);
    }

    public void forget(LimitedStatements session) {
        open.remove(session);
        ofThisThread().ifPresent(deadline -> deadline.remove(session));
    }

    private void scan() {
        idleScans = open.isEmpty() ? idleScans + 1 : 0;
        // A cancel opens a connection to a server that may not answer, so each has a thread of its own.
        open.forEach(session -> session.overrun(threads).ifPresent(end -> threads.start("coordkit-sql-cancel", end)));
        callers.values().forEach(caller -> caller.overrun().ifPresent(end -> threads.start("coordkit-sql-abort", end)));
    }
}
