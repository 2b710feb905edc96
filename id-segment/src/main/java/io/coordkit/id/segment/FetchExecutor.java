package io.coordkit.id.segment;

import io.coordkit.internal.concurrent.Threads;
import java.time.Duration;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * The thread pool that fetches ID ranges from the store in the background. Its daemon threads end when idle. A task
 * must not sleep or wait between calls: it schedules a new task instead. Thread-safe.
 */
final class FetchExecutor implements AutoCloseable {
    static final int THREADS = 2;
    private static final String NAME = "coordkit-segment";
    private static final int MAX_SHARED_THREADS = 8;
    private static final Duration IDLE_THREAD = Duration.ofSeconds(10);

    private final ScheduledThreadPoolExecutor executor;
    private final ExecutorService further;
    private final boolean isShared;
    private int generators;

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
        Threads threads = Threads.ofOpener();
        further = threads.chores(NAME + "-further", Integer.MAX_VALUE);
        executor = new ScheduledThreadPoolExecutor(THREADS, threads.factory(NAME));
        executor.setKeepAliveTime(IDLE_THREAD.toNanos(), TimeUnit.NANOSECONDS);
        executor.allowCoreThreadTimeOut(true);
        executor.setExecuteExistingDelayedTasksAfterShutdownPolicy(false);
    }

    /** Adds threads for a further generator, up to a limit. */
    synchronized void addGenerator() {
        generators++;
        executor.setCorePoolSize(Math.min(MAX_SHARED_THREADS, THREADS * generators));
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
        return schedule(task, delayNanos) != null;
    }

    /** Schedules a task. Returns null if this executor is closed. */
    @Nullable
    ScheduledFuture<?> schedule(Runnable task, long delayNanos) {
        try {
            return executor.schedule(task, delayNanos, TimeUnit.NANOSECONDS);
        } catch (RejectedExecutionException closed) {
            return null;
        }
    }

    /**
     * Gives a task a thread of its own if it is due and still waits for a shared one. Those may all wait for the locked
     * rows of other sequences.
     */
    void hurry(ScheduledFuture<?> task) {
        Runnable queued = (Runnable) task;
        if (isShared
                && task.getDelay(TimeUnit.NANOSECONDS) <= 0
                && executor.getQueue().contains(queued)) {
            further.execute(() -> {
                if (executor.remove(queued)) {
                    queued.run();
                }
            });
        }
    }

    /**
     * Accepts no new tasks. Running tasks are not interrupted, because an interrupt during a call to an embedded H2
     * database closes the database file for all its users.
     */
    @Override
    public void close() {
        executor.shutdown();
        further.shutdown();
    }
}
