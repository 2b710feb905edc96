package io.coordkit.id.segment;

import io.coordkit.internal.concurrent.Threads;
import java.time.Duration;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

/**
 * The thread pool that fetches ID ranges from the store in the background. Its daemon threads end when idle. A task
 * must not sleep or wait between calls: it schedules a new task instead. Thread-safe.
 */
final class FetchExecutor implements AutoCloseable {
    static final int THREADS = 2;
    private static final int MAX_SHARED_THREADS = 8;
    private static final Duration IDLE_THREAD = Duration.ofSeconds(10);

    private final ScheduledThreadPoolExecutor executor;
    private final boolean isShared;

    /** For generators that close together. They have two threads. */
    FetchExecutor() {
        this(false);
    }

    /** For the generators of a {@link SharedStore}, which close one after the other. */
    static FetchExecutor shared() {
        return new FetchExecutor(true);
    }

    private FetchExecutor(boolean isShared) {
        this.isShared = isShared;
        executor = new ScheduledThreadPoolExecutor(THREADS, Threads.ofOpener().factory("coordkit-segment"));
        executor.setKeepAliveTime(IDLE_THREAD.toNanos(), TimeUnit.NANOSECONDS);
        executor.allowCoreThreadTimeOut(true);
        executor.setExecuteExistingDelayedTasksAfterShutdownPolicy(false);
    }

    /** Adds threads for further generators, so that the locked rows of a few sequences do not delay the others. */
    void growFor(int generators) {
        executor.setCorePoolSize(
                Math.max(executor.getCorePoolSize(), Math.min(MAX_SHARED_THREADS, THREADS * generators)));
    }

    /**
     * Runs a generator's last calls to the store. A shared executor runs them in the background, so that their waits do
     * not add up; see {@link #closeWithin}. Otherwise the caller runs them.
     */
    void runAtClose(Runnable task) {
        if (!isShared || !run(task, 0)) {
            task.run();
        }
    }

    /** Closes this executor, and waits for its due tasks. Returns false if the time was too short, and drops the rest. */
    boolean closeWithin(Duration limit) {
        close();
        try {
            return executor.awaitTermination(limit.toNanos(), TimeUnit.NANOSECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return false;
        } finally {
            executor.getQueue().clear();
        }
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
