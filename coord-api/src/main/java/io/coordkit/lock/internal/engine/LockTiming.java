package io.coordkit.lock.internal.engine;

import io.coordkit.internal.concurrent.Backoff;
import io.coordkit.time.Scheduler;
import java.time.Duration;

/** The clock and the TTL of one lock client, and the intervals of renewals and retries. Thread-safe. */
final class LockTiming {
    private static final Duration FIRST_RETRY = Duration.ofMillis(100);
    private static final Duration MAX_RETRY = Duration.ofSeconds(2);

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

    /** How often the {@link RenewalWatchdog} looks for locks that are due. */
    Duration watchdogTick() {
        return ttl.dividedBy(12);
    }

    /** Half a tick less than a third of the TTL, so that locks are renewed at the tick nearest to that third. */
    Duration renewalInterval() {
        return ttl.dividedBy(3).minus(watchdogTick().dividedBy(2));
    }

    /** Returns the monotonic time in nanoseconds. */
    long now() {
        return scheduler.nanoTime();
    }

    /** Runs the action after the delay, unless the client is closed before. */
    void schedule(Duration delay, Runnable action) {
        var _ = scheduler.schedule(delay, action);
    }

    /** Returns the time since the given moment, at least zero. */
    Duration since(long startedAt) {
        return Duration.ofNanos(Math.max(0, now() - startedAt));
    }

    /**
     * Returns how long to wait before a failed call is retried. The wait grows with the number of failures in a row,
     * from 100 ms up to 2 s or a sixth of the TTL, whichever is shorter.
     */
    Duration retryAfter(int failures) {
        return retries.after(failures);
    }
}
