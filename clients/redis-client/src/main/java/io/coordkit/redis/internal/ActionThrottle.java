package io.coordkit.redis.internal;

import java.time.Duration;
import java.util.concurrent.atomic.AtomicLong;

/** Limits how often an action runs that many failed calls may ask for at the same time. Thread-safe. */
public final class ActionThrottle {
    /** So long ago that the first action is due. */
    private static final Duration NEVER = Duration.ofDays(1);

    private final AtomicLong last = new AtomicLong(System.nanoTime() - NEVER.toNanos());

    /** Begins a pause, as if the action had just run. */
    public void skip() {
        last.set(System.nanoTime());
    }

    /** Returns true, and to only one caller, if it has not done so during the given time. */
    public boolean isDue(Duration pause) {
        long before = last.get();
        long now = System.nanoTime();
        return now - before > pause.toNanos() && last.compareAndSet(before, now);
    }
}
