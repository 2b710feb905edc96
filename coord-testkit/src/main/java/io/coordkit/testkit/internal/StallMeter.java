package io.coordkit.testkit.internal;

import java.lang.management.GarbageCollectorMXBean;
import java.lang.management.ManagementFactory;
import java.time.Duration;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * Measures how long the machine has not run this JVM. A thread reads the clock ten times a second, and each gap of a
 * second or more is a stall. Garbage collection does not count, because the tested code can cause it. Thread-safe.
 */
final class StallMeter implements AutoCloseable {
    private static final Duration INTERVAL = Duration.ofMillis(100);
    private static final Duration MIN_STALL = Duration.ofSeconds(1);

    private final ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor(task -> {
        Thread thread = new Thread(task, "stall-meter");
        thread.setDaemon(true);
        return thread;
    });
    private final LongSupplier ticker;
    private long lastReading;
    private Duration total = Duration.ZERO;

    StallMeter(LongSupplier ticker) {
        this.ticker = ticker;
        this.lastReading = ticker.getAsLong();
    }

    static StallMeter start() {
        StallMeter meter = new StallMeter(() -> System.nanoTime() - nanosOfCollections());
        var _ = meter.timer.scheduleWithFixedDelay(meter::total, 0, INTERVAL.toNanos(), TimeUnit.NANOSECONDS);
        return meter;
    }

    private static long nanosOfCollections() {
        return TimeUnit.MILLISECONDS.toNanos(ManagementFactory.getGarbageCollectorMXBeans().stream()
                .mapToLong(GarbageCollectorMXBean::getCollectionTime)
                .sum());
    }

    /** Returns the sum of all stalls. Reads the clock too, because a test can fail before the meter's thread wakes. */
    synchronized Duration total() {
        long now = ticker.getAsLong();
        Duration gap = Duration.ofNanos(now - lastReading);
        lastReading = Math.max(lastReading - now, 0) + now; // a collection within a reading sets the ticker back
        if (gap.compareTo(MIN_STALL) >= 0) {
            total = total.plus(gap);
        }
        return total;
    }

    @Override
    public void close() {
        timer.shutdownNow();
    }
}
