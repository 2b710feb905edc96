package io.coordkit.lock.internal.engine;

import java.time.Duration;

/**
 * The allowance for clock drift. The store measures the TTL with its own clock, which may be faster or slower than this
 * client's clock. The difference is assumed to be at most 1 % of the TTL plus 2 ms, as in the description of Redlock.
 * To be safe, {@link #validUntil} subtracts this difference from its result, and {@link #forgottenBy} adds it.
 * Stateless.
 */
final class ClockDrift {
    private static final long DRIFT_SHARE = 100;
    private static final long MIN_DRIFT = Duration.ofMillis(2).toNanos();

    private ClockDrift() {}

    /**
     * Returns the time until which the lock is certainly held. The store keeps the lock for {@code validFor}, counted
     * from {@code sentAt} or later.
     */
    static long validUntil(long sentAt, Duration validFor) {
        long nanos = validFor.toNanos();
        return sentAt + nanos - drift(nanos);
    }

    /** Returns the time by which a lock has certainly expired, if the store keeps it for {@code time}. */
    static long forgottenBy(long sentAt, Duration time) {
        long nanos = time.toNanos();
        return sentAt + nanos + drift(nanos);
    }

    private static long drift(long nanos) {
        return nanos / DRIFT_SHARE + MIN_DRIFT;
    }
}
