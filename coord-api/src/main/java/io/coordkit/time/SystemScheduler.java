package io.coordkit.time;

import io.coordkit.internal.concurrent.DelayedTasks;
import io.coordkit.internal.concurrent.Threads;
import java.time.Duration;

/**
 * The standard scheduler, with {@link System#nanoTime()} as its clock. Its tasks run on one daemon thread, which starts
 * with the first task. Thread-safe.
 */
public final class SystemScheduler implements Scheduler {
    private final DelayedTasks tasks;

    /** Creates a scheduler whose thread has the given name. */
    public SystemScheduler(String threadName) {
        Threads threads = Threads.ofOpener();
        tasks = DelayedTasks.withPermanentThread(task -> threads.create(threadName, task));
    }

    @Override
    public long nanoTime() {
        return System.nanoTime();
    }

    @Override
    public Scheduled schedule(Duration delay, Runnable task) {
        return tasks.schedule(delay, task);
    }

    @Override
    public void close() {
        tasks.closeNow();
    }
}
