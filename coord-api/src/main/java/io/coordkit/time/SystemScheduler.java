package io.coordkit.time;

import io.coordkit.internal.concurrent.Threads;
import io.coordkit.internal.logging.LogText;
import io.coordkit.internal.logging.Runbook;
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

    /** Loaded early, because a class whose initialization runs out of memory stays unusable. */
    private static final Runbook RUNBOOK = Runbook.INTERNAL_TASK;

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
            ScheduledFuture<?> future =
                    executor.schedule(() -> runLogged(task), Math.max(0, delay.toNanos()), TimeUnit.NANOSECONDS);
            return () -> future.cancel(false);
        } catch (RejectedExecutionException closed) {
            log.debug("The scheduler is closed; a task that was due in {} will not run", LogText.duration(delay));
            return () -> {};
        }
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
    public void close() {
        executor.shutdownNow();
    }
}
