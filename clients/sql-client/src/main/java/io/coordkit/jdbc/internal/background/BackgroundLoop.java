package io.coordkit.jdbc.internal.background;

import io.coordkit.internal.concurrent.Threads;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Repeats a task on a thread of its own: an interval after each run, and earlier on request. No failure ends the loop,
 * and only the first one of a series causes a warning. A stop never interrupts the task, because an interrupt can close
 * an embedded database. Thread-safe.
 */
public final class BackgroundLoop {
    private static final Logger log = LoggerFactory.getLogger(BackgroundLoop.class);

    /** For a task that waits by itself, and so has no interval. */
    private static final Duration PAUSE_AFTER_FAILURE = Duration.ofSeconds(1);

    private final Threads threads;
    private final String name;
    private final String failure;
    private final Duration interval;
    private final Consumer<BackgroundLoop> task;
    private final AtomicBoolean hasThread = new AtomicBoolean();
    private final ReentrantLock lock = new ReentrantLock();
    private final Condition changed = lock.newCondition();
    private volatile boolean isStopped;

    // Guarded by the lock.
    private boolean hasDueTime = true;
    private long due = System.nanoTime();
    private long earliest = due;

    /**
     * Starts nothing yet.
     *
     * @param name the name of the thread
     * @param failure a sentence for the log if the task throws, without its full stop
     */
    public BackgroundLoop(Threads threads, String name, String failure, Duration interval, Runnable task) {
        this(threads, name, failure, interval, loop -> task.run());
    }

    BackgroundLoop(Threads threads, String name, String failure, Duration interval, Consumer<BackgroundLoop> task) {
        this.threads = threads;
        this.name = name;
        this.failure = failure;
        this.interval = interval;
        this.task = task;
    }

    /** Runs the task at once, unless there is a {@link #pause}, and then until {@link #stop}. */
    public void start() {
        runWhile(() -> true);
    }

    /**
     * As {@link #start}, but the thread ends when it is no longer needed. Call this whenever the need may have
     * returned.
     */
    public void runWhile(BooleanSupplier isNeeded) {
        if (!hasThread.get() && !isStopped && isNeeded.getAsBoolean() && hasThread.compareAndSet(false, true)) {
            try {
                threads.start(name, () -> repeat(isNeeded));
            } catch (RuntimeException | Error noThread) {
                hasThread.set(false);
                throw noThread;
            }
        }
    }

    private void repeat(BooleanSupplier isNeeded) {
        try {
            boolean isFailing = false;
            while (isNeeded.getAsBoolean() && awaitTurn()) {
                isFailing = fails(isFailing);
            }
        } finally {
            hasThread.set(false);
            runWhile(isNeeded); // the need may just have returned, or even the warning may have failed
        }
    }

    private boolean fails(boolean hasFailedBefore) {
        try {
            task.accept(this);
            return false;
        } catch (RuntimeException | Error e) { // no other thread would do this work
            Duration wait = interval.isZero() ? PAUSE_AFTER_FAILURE : interval;
            pause(wait);
            if (!hasFailedBefore && !isStopped) {
                log.warn("{}. Coordkit tries again every {} ms", failure, wait.toMillis(), e);
            }
            return true;
        } finally {
            wakeIn(interval);
        }
    }

    /** Runs the task after this delay at the latest, unless a pause lasts longer. */
    public void wakeIn(Duration delay) {
        long wanted = System.nanoTime() + delay.toNanos();
        locked(() -> {
            if (!hasDueTime || wanted - due < 0) {
                hasDueTime = true;
                due = wanted;
                changed.signal();
            }
        });
    }

    /** Begins no run for this time. */
    public void pause(Duration time) {
        long end = System.nanoTime() + time.toNanos();
        locked(() -> earliest = end - earliest > 0 ? end : earliest);
    }

    /** Ends the loop for good. Does not wait for a run that has begun. */
    public void stop() {
        isStopped = true;
        locked(changed::signal);
    }

    public boolean isStopped() {
        return isStopped;
    }

    private void locked(Runnable action) {
        lock.lock();
        try {
            action.run();
        } finally {
            lock.unlock();
        }
    }

    private boolean awaitTurn() {
        lock.lock();
        try {
            while (!isStopped) {
                long now = System.nanoTime();
                long left = Math.max(due - now, earliest - now);
                if (left <= 0) {
                    hasDueTime = false;
                    return true;
                }
                changed.awaitNanos(left);
            }
        } catch (InterruptedException e) { // another thread continues
            Thread.currentThread().interrupt();
        } finally {
            lock.unlock();
        }
        return false;
    }
}
