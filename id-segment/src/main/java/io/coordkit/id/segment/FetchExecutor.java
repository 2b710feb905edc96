package io.coordkit.id.segment;

import io.coordkit.internal.concurrent.Threads;
import java.time.Duration;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

/**
 * The thread pool that fetches ID ranges from the store in the background. All generators together use at most two
 * daemon threads, which end when idle. A task must not sleep or wait between calls: it schedules a new task instead.
 * Thread-safe.
 */
final class FetchExecutor implements AutoCloseable {
    static final int THREADS = 2;
    private static final Duration IDLE_THREAD = Duration.ofSeconds(10);

    private final ScheduledThreadPoolExecutor executor;

    FetchExecutor() {
        executor = new ScheduledThreadPoolExecutor(THREADS, Threads.ofOpener().factory("coordkit-segment"));
        executor.setKeepAliveTime(IDLE_THREAD.toNanos(), TimeUnit.NANOSECONDS);
        executor.allowCoreThreadTimeOut(true);
        executor.setExecuteExistingDelayedTasksAfterShutdownPolicy(false);
    }

    /** Schedules a task. Returns false if this executor is closed. */
    boolean run(Runnable task, long delayNanos) {
        try {
            var unused = executor.schedule(task, delayNanos, TimeUnit.NANOSECONDS);
            return true;
        } catch (RejectedExecutionException closed) {
            return false;
        }
    }

    /**
     * Accepts no new tasks. Running tasks are not interrupted, because an interrupt during a call to an embedded H2
     * database closes the database file for all its users.
     */
    @Override
    public void close() {
        executor.shutdown();
    }
}
