package io.coordkit.spring.internal.locked;

import java.time.Duration;
import java.util.HashMap;
import java.util.Map;

/**
 * The time for which the scheduled jobs of one context may retry in one outage of the lock store. They share it,
 * because they keep the scheduler's threads from all other tasks. Thread-safe.
 *
 * <p>An outage lasts until each job that has failed gets an answer. Another job's answer proves nothing, because only
 * one node of the store may be down.
 */
final class RetryBudget {
    /** Covers a failover by Sentinel's default of 30 s, and the time for which a new primary grants no locks. */
    private static final Duration BUDGET = Duration.ofMinutes(1);

    /** An older failure says nothing about the store. So a daily job retries again on the next day. */
    private static final Duration MEMORY = Duration.ofMinutes(10);

    private final Map<ScheduledJob, Long> lastFailures = new HashMap<>();
    private long outageBegan;

    /** Notes that a call has found the store unreachable, and returns whether it may retry. Takes monotonic nanoseconds. */
    synchronized boolean failed(ScheduledJob job, long callBegan, long now) {
        lastFailures.values().removeIf(failure -> now - failure > MEMORY.toNanos());
        if (lastFailures.isEmpty()) {
            outageBegan = callBegan;
        }
        lastFailures.put(job, now);
        return now - outageBegan <= BUDGET.toNanos();
    }

    synchronized void answered(ScheduledJob job) {
        lastFailures.remove(job);
    }
}
