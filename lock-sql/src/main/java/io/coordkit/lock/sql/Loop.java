package io.coordkit.lock.sql;

import io.coordkit.internal.Threads;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;

/**
 * A thread that repeats a task while that is needed. If the task throws, another thread continues after a pause.
 * Thread-safe.
 */
final class Loop {
    private static final Duration PAUSE = Duration.ofSeconds(1);

    private final Threads threads;
    private final String name;
    private final BooleanSupplier isNeeded;
    private final Runnable task;
    private final AtomicBoolean running = new AtomicBoolean();

    Loop(Threads threads, String name, BooleanSupplier isNeeded, Runnable task) {
        this.threads = threads;
        this.name = name;
        this.isNeeded = isNeeded;
        this.task = task;
    }

    /** Starts the thread, unless it runs or is not needed. */
    void start() {
        if (isNeeded.getAsBoolean() && running.compareAndSet(false, true)) {
            try {
                threads.start(name, this::run);
            } catch (RuntimeException | Error noThread) {
                running.set(false);
                throw noThread;
            }
        }
    }

    private void run() {
        try {
            while (isNeeded.getAsBoolean()) {
                task.run();
            }
        } catch (RuntimeException | Error e) {
            pause();
            throw e;
        } finally {
            running.set(false);
            start();
        }
    }

    /** Waits for the whole pause, also if the thread has a wake-up left from an earlier wait. */
    static void pause() {
        long end = System.nanoTime() + PAUSE.toNanos();
        for (long left = PAUSE.toNanos(); left > 0; left = end - System.nanoTime()) {
            LockSupport.parkNanos(left);
        }
    }
}
