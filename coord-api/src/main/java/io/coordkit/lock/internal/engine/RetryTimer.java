package io.coordkit.lock.internal.engine;

import io.coordkit.time.Scheduler;
import io.coordkit.time.Scheduler.Scheduled;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/** One delayed task that can be cancelled even before it is scheduled. Thread-safe. */
final class RetryTimer {
    private @Nullable Scheduled scheduled;
    private boolean cancelled;

    /** Schedules the task, unless this timer was cancelled. */
    synchronized void start(Scheduler scheduler, Duration delay, Runnable task) {
        if (!cancelled) {
            scheduled = scheduler.schedule(delay, task);
        }
    }

    synchronized void cancel() {
        cancelled = true;
        if (scheduled != null) {
            scheduled.cancel();
        }
    }
}
