package io.coordkit.lock.internal.engine;

import io.coordkit.internal.concurrent.Backoff;
import io.coordkit.time.Scheduler;
import java.time.Duration;

/**
 * The clock and the TTL of one lock client, and the times that follow from them. Thread-safe.
 *
 * <p>The store measures the TTL with its own clock, which may be faster or slower than this client's clock. The
 * difference is assumed to be at most 1 % of the TTL and 2 ms, as in the description of Redlock. To be safe,
 * {@link #validUntil} subtracts this difference from its result, and {@link #forgottenBy} adds it.
 */
final class LockTiming {
    private static final Duration FIRST_RETRY = Duration.ofMillis(100);
    private static final Duration MAX_RETRY = Duration.ofSeconds(2);
    private static final long DRIFT_SHARE = 100;
    private static final long MIN_DRIFT = Duration.ofMillis(2).toNanos();

    private final Scheduler scheduler;
    private final Duration ttl;
    private final Backoff retries;

    LockTiming(Scheduler scheduler, Duration ttl) {
        this.scheduler = scheduler;
        this.ttl = ttl;
        Duration sixth = ttl.dividedBy(6);
        this.retries = Backoff.forFailures(FIRST_RETRY, sixth.compareTo(MAX_RETRY) < 0 ? sixth : MAX_RETRY);
    }

    Duration ttl() {
        return ttl;
    }

    /** Returns the monotonic time in nanoseconds. */
    long now() {
        return scheduler.nanoTime();
    }

    /** Runs the action after the delay, unless the client is closed before. */
    void schedule(Duration delay, Runnable action) {
        var unused = scheduler.schedule(delay, action);
    }

    /** Returns the time since the given moment, at least zero. */
    Duration since(long startedAt) {
        return Duration.ofNanos(Math.max(0, now() - startedAt));
    }

    /**
     * Returns how long to wait before a failed call is repeated. The wait grows with the number of failures in a row,
     * from 100 ms up to 2 s or a sixth of the TTL, whichever is shorter.
     */
    Duration retryAfter(int failures) {
        return retries.after(failures);
    }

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
