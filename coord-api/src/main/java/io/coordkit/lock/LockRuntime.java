package io.coordkit.lock;

import io.coordkit.internal.concurrent.Threads;
import io.coordkit.observe.CoordObserver;
import io.coordkit.time.Scheduler;
import io.coordkit.time.SystemScheduler;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;

/**
 * The clock, threads and observer of a lock client. Tests pass a scheduler with a manual clock. Other code uses
 * {@link #standard}.
 *
 * @param scheduler the clock and the timers
 * @param callbacks runs the callbacks of users and completes their futures, so it must not use a timer or I/O thread.
 *     If it refuses to complete the future of {@link Mutex#acquireAsync}, the future fails with the executor's
 *     exception, and the lock is released
 * @param observer receives the lock events
 */
public record LockRuntime(Scheduler scheduler, ExecutorService callbacks, CoordObserver observer)
        implements AutoCloseable {

    public LockRuntime {
        observer = observer.guarded();
    }

    /**
     * Returns a runtime with the system clock, one daemon thread for timers, and daemon threads for callbacks. The
     * latter start when they are needed.
     */
    public static LockRuntime standard(CoordObserver observer) {
        ExecutorService callbacks =
                Executors.newCachedThreadPool(Threads.ofOpener().factory("coordkit-lock-callback"));
        return new LockRuntime(new SystemScheduler("coordkit-lock-timer"), callbacks, observer);
    }

    /** Stops the timers. Callbacks that were submitted before this call still run. */
    @Override
    public void close() {
        scheduler.close();
        callbacks.shutdown();
    }
}
