package io.coordkit.jdbc.internal;

import io.coordkit.internal.Threads;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;

/**
 * Finds statements that take too long, and has them ended on the server. A server does not notice that its client has
 * stopped waiting. It would keep the statement's session and locks, and each repetition would add another session.
 *
 * <p>One thread scans the open sessions, while there are any. A timer for each statement would wake a thread each time.
 * Thread-safe.
 */
public final class Overruns {
    private static final Duration SCAN_EVERY = Duration.ofMillis(100);
    private static final int IDLE_SCANS = 10;

    private final Threads threads;
    private final Set<LimitedStatements> open = ConcurrentHashMap.newKeySet();
    private final AtomicBoolean isScanning = new AtomicBoolean();

    public Overruns(Threads threads) {
        this.threads = threads;
    }

    public void watch(LimitedStatements session) {
        open.add(session);
        start();
    }

    public void forget(LimitedStatements session) {
        open.remove(session);
    }

    private void start() {
        if (!isScanning.get() && isScanning.compareAndSet(false, true)) {
            boolean isStarted = false;
            try {
                threads.start("coordkit-sql-limits", this::scan);
                isStarted = true;
            } finally {
                if (!isStarted) {
                    isScanning.set(false);
                }
            }
        }
    }

    private void scan() {
        try {
            for (int idle = 0; idle < IDLE_SCANS; idle = open.isEmpty() ? idle + 1 : 0) {
                LockSupport.parkNanos(this, SCAN_EVERY.toNanos());
                // A cancel opens a connection to a server that may not answer, so each has a thread of its own.
                open.forEach(session -> session.overrun().ifPresent(end -> threads.start("coordkit-sql-cancel", end)));
            }
        } finally {
            isScanning.set(false);
        }
        if (!open.isEmpty()) {
            start();
        }
    }
}
