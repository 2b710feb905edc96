package io.coordkit.internal.concurrent;

import io.coordkit.internal.logging.Runbook;
import io.coordkit.time.Scheduler;
import io.coordkit.time.Scheduler.Scheduled;
import java.time.Duration;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs short tasks after a delay, on one thread, and logs their failures. By default the thread ends when it is idle.
 * Tasks that arrive after the close are dropped. Thread-safe.
 */
public final class DelayedTasks implements Scheduler {
    private static final Logger log = LoggerFactory.getLogger(DelayedTasks.class);

    /** Loaded early, because a class whose initialization runs out of memory stays unusable. */
    private static final Runbook RUNBOOK = Runbook.INTERNAL_TASK;

    private final ScheduledThreadPoolExecutor timer;

    public DelayedTasks(Threads threads) {
        this(threads, "coordkit-http-timer");
    }

    public DelayedTasks(Threads threads, String name) {
        this(threads.factory(name), Duration.ofSeconds(10));
    }

    DelayedTasks(ThreadFactory threads, Duration idleTime) {
        this(threads);
        timer.setKeepAliveTime(idleTime.toNanos(), TimeUnit.NANOSECONDS);
        timer.allowCoreThreadTimeOut(true);
    }

    private DelayedTasks(ThreadFactory threads) {
        timer = new ScheduledThreadPoolExecutor(1, threads, new ThreadPoolExecutor.DiscardPolicy());
        timer.setRemoveOnCancelPolicy(true);
    }

    /** Returns a timer whose thread stays from the first task until the close, so later tasks need no new thread. */
    public static DelayedTasks withPermanentThread(ThreadFactory threads) {
        return new DelayedTasks(threads);
    }

    public Future<?> after(Duration delay, Runnable task) {
        return timer.schedule(() -> runLogged(task), delay.toNanos(), TimeUnit.NANOSECONDS);
    }

    private static void runLogged(Runnable task) {
        try {
            task.run();
        } catch (RuntimeException | Error e) {
            log.error(
                    "A scheduled task failed. This is a defect in Coordkit or in a backend, or the memory was used"
                            + " up. {}",
                    RUNBOOK.see(),
                    e);
        }
    }

    @Override
    public long nanoTime() {
        return System.nanoTime();
    }

    @Override
    public Scheduled schedule(Duration delay, Runnable task) {
        Future<?> pending = after(delay, task);
        return () -> pending.cancel(false);
    }

    @Override
    public void close() {
        timer.setExecuteExistingDelayedTasksAfterShutdownPolicy(false);
        timer.shutdown();
    }

    /** As {@link #close}, but also drops the tasks that are due, and interrupts the running one. */
    public void closeNow() {
        timer.shutdownNow();
    }
}
