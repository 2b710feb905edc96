package io.coordkit.testkit.time;

import io.coordkit.time.Scheduler;
import java.time.Duration;
import java.util.Comparator;
import java.util.PriorityQueue;
import org.jspecify.annotations.Nullable;

/**
 * A test scheduler with virtual time, which advances only when a test calls {@link #advance} or {@link #pause}. Tasks
 * run on the thread that calls {@code advance}, in the order of their times.
 *
 * <p>Thread-safe, but only one thread at a time should advance the time.
 */
public final class ManualScheduler implements Scheduler {
    private final PriorityQueue<Task> tasks =
            new PriorityQueue<>(Comparator.comparingLong(Task::at).thenComparingLong(Task::number));
    private long now;
    private long scheduled;

    /** Creates a scheduler at time 0. */
    public ManualScheduler() {}

    private record Task(long at, long number, Runnable action) {}

    @Override
    public synchronized long nanoTime() {
        return now;
    }

    @Override
    public synchronized Scheduled schedule(Duration delay, Runnable action) {
        Task task = new Task(now + Math.max(0, delay.toNanos()), scheduled++, action);
        tasks.add(task);
        return () -> {
            synchronized (this) {
                tasks.remove(task);
            }
        };
    }

    /** Moves the time forward, and runs each task when its time comes. */
    public void advance(Duration by) {
        long end = nanoTime() + by.toNanos();
        for (Task due = next(end); due != null; due = next(end)) {
            due.action().run();
        }
        jumpTo(end);
    }

    /**
     * Moves the time forward without running tasks, as if the process were suspended. Tasks that are overdue then run
     * in the next {@link #advance}.
     */
    public void pause(Duration by) {
        jumpTo(nanoTime() + by.toNanos());
    }

    private synchronized @Nullable Task next(long end) {
        Task first = tasks.peek();
        if (first == null || first.at() > end) {
            return null;
        }
        now = Math.max(now, first.at());
        return tasks.poll();
    }

    private synchronized void jumpTo(long time) {
        now = time;
    }

    @Override
    public synchronized void close() {
        tasks.clear();
    }
}
