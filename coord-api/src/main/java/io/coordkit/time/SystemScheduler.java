package io.coordkit.time;

import io.coordkit.internal.concurrent.DelayedTasks;
import io.coordkit.internal.concurrent.Threads;
import io.coordkit.internal.logging.LogText;
import java.time.Duration;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The standard scheduler, with {@link System#nanoTime()} as its clock. Its tasks run on one daemon thread, which starts
 * with the first task. Thread-safe.
 */
public final class SystemScheduler implements Scheduler {
    private static final Logger log = LoggerFactory.getLogger(SystemScheduler.class);

    private final ScheduledThreadPoolExecutor executor;

    /** Creates a scheduler whose thread has the given name. */
    public SystemScheduler(String threadName) {
        Threads threads = Threads.ofOpener();
        executor = new ScheduledThreadPoolExecutor(1, task -> threads.create(threadName, task));
        executor.setRemoveOnCancelPolicy(true);
    }

    @Override
    public long nanoTime() {
        return System.nanoTime();
    }

    @Override
    public Scheduled schedule(Duration delay, Runnable task) {
        try {
            ScheduledFuture<?> future = executor.schedule(
                    () -> DelayedTasks.runLogged(task), Math.max(0, delay.toNanos()), TimeUnit.NANOSECONDS);
            return () -> future.cancel(false);
        } catch (RejectedExecutionException closed) {
            log.debug("The scheduler is closed; a task that was due in {} will not run", LogText.duration(delay));
            return () -> {};
        }
    }

    @Override
    public void close() {
        executor.shutdownNow();
    }
}
