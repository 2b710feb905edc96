package io.coordkit.internal.logging;

import java.time.Duration;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;

/** Lets something happen at most once in an interval, for example a warning. Thread-safe. */
public final class Throttle {
    private final long interval;
    private final LongSupplier ticker;
    private final AtomicLong quietUntil;

    /** @param ticker returns monotonic nanoseconds */
    public Throttle(Duration interval, LongSupplier ticker) {
        this.interval = interval.toNanos();
        this.ticker = ticker;
        this.quietUntil = new AtomicLong(ticker.getAsLong());
    }

    /** Allows one warning in 10 s. */
    public static Throttle forWarnings() {
        return new Throttle(Duration.ofSeconds(10), System::nanoTime);
    }

    /** If this returns true, the next interval begins. */
    public boolean tryPass() {
        long now = ticker.getAsLong();
        long until = quietUntil.get();
        return now - until >= 0 && quietUntil.compareAndSet(until, now + interval);
    }
}
