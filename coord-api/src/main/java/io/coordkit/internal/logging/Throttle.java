package io.coordkit.internal.logging;

import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;

/** Lets something happen at most once in an interval, for example a warning. Thread-safe. */
public final class Throttle {
    private final Duration interval;
    private final LongSupplier ticker;
    private final AtomicLong last;

    /** @param ticker returns monotonic nanoseconds */
    public Throttle(Duration interval, LongSupplier ticker) {
        this.interval = interval;
        this.ticker = ticker;
        this.last = new AtomicLong(ticker.getAsLong() - interval.toNanos());
    }

    /** Allows one warning in 10 s. */
    public static Throttle forWarnings() {
        return new Throttle(Duration.ofSeconds(10), System::nanoTime);
    }

    /** If this returns true, the next interval begins. */
    public boolean tryPass() {
        return tryPassAfter(interval);
    }

    /** As {@link #tryPass}, with a longer interval for a caller whose need is less urgent. */
    public boolean tryPassAfter(Duration longerInterval) {
        long before = last.get();
        long now = ticker.getAsLong();
        return now - before >= longerInterval.toNanos() && last.compareAndSet(before, now);
    }

    /** One throttle of a minute for each key, such as a participant's name. Thread-safe. */
    public static final class PerKey {
        /** Protects the memory if keys are generated at run time. */
        private static final int MAX_KEYS = 1_000;

        private final Map<String, Throttle> throttles = new ConcurrentHashMap<>();
        private final LongSupplier ticker;

        /** @param ticker returns monotonic nanoseconds */
        public PerKey(LongSupplier ticker) {
            this.ticker = ticker;
        }

        /** If this returns true, the next minute begins for this key. */
        public boolean tryPass(String key) {
            if (throttles.size() > MAX_KEYS) {
                throttles.clear();
            }
            return throttles
                    .computeIfAbsent(key, _ -> new Throttle(Duration.ofMinutes(1), ticker))
                    .tryPass();
        }
    }
}
