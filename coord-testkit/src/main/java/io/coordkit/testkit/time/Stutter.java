package io.coordkit.testkit.time;

import java.time.Duration;
import java.util.concurrent.locks.LockSupport;

/**
 * Measures the longest time for which the machine did not let this process run. To do so, a thread wakes up every
 * millisecond. Some promises about timing hold only while the operating system lets the JVM run. A test of such a
 * promise must allow a tolerance of the measured time. Thread-safe.
 */
public final class Stutter implements AutoCloseable {
    private static final Duration STEP = Duration.ofMillis(1);

    private final Thread thread = new Thread(this::measure, "testkit-stutter");
    private volatile boolean closed;
    private volatile long worstNanos;

    private Stutter() {
        thread.setDaemon(true);
    }

    /** Starts a measurement. */
    public static Stutter measuring() {
        Stutter stutter = new Stutter();
        stutter.thread.start();
        return stutter;
    }

    /** The longest time so far for which this process could not run. */
    public Duration worst() {
        return Duration.ofNanos(worstNanos);
    }

    private void measure() {
        long before = System.nanoTime();
        while (!closed) {
            LockSupport.parkNanos(STEP.toNanos());
            long now = System.nanoTime();
            worstNanos = Math.max(worstNanos, now - before - STEP.toNanos());
            before = now;
        }
    }

    @Override
    public void close() {
        closed = true;
    }
}
