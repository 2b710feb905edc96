package io.coordkit.internal.concurrent;

import io.coordkit.time.Scheduler;
import io.coordkit.time.Scheduler.Scheduled;
import java.time.Duration;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

/** Runs short tasks after a delay, on a thread that exists only while tasks are waiting. Thread-safe. */
public final class DelayedTasks implements Scheduler {
    private final ScheduledThreadPoolExecutor timer;

    public DelayedTasks(Threads threads) {
        this(threads, "coordkit-http-timer");
    }

    public DelayedTasks(Threads threads, String name) {
        timer = new ScheduledThreadPoolExecutor(1, threads.factory(name), new ThreadPoolExecutor.DiscardPolicy());
        timer.setRemoveOnCancelPolicy(true);
        timer.setKeepAliveTime(10, TimeUnit.SECONDS);
        timer.allowCoreThreadTimeOut(true);
    }

    public Future<?> after(Duration delay, Runnable task) {
        return timer.schedule(task, delay.toNanos(), TimeUnit.NANOSECONDS);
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
}
