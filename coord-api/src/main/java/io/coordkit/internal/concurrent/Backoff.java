package io.coordkit.internal.concurrent;

import java.time.Duration;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.locks.LockSupport;
import java.util.function.DoubleSupplier;

/**
 * Computes how long to wait before a failed attempt is retried. The longest possible wait grows with each failure, up
 * to a limit. A part of each wait is random, so that clients that failed together do not retry together. Source: Marc
 * Brooker, "Exponential Backoff And Jitter", AWS Architecture Blog, 2015. Immutable.
 *
 * @param first the longest possible wait after the first failure
 * @param longest the limit, which no wait exceeds
 * @param factor the longest possible wait is multiplied by this number after each further failure
 * @param jitter the random share of each wait, from 0 (none) to 1 (all of it)
 */
public record Backoff(Duration first, Duration longest, double factor, double jitter) {

    /**
     * Returns waits for retries after a server has failed. The longest possible wait doubles with each failure, up to
     * {@code longest}. Each wait is at least half as long as the longest possible one.
     */
    public static Backoff forFailures(Duration first, Duration longest) {
        return new Backoff(first, longest, 2, 0.5);
    }

    /**
     * Returns waits for clients that compete for the same thing. The longest possible wait doubles with each failure,
     * up to {@code longest}. Each wait is a random time between zero and the longest possible one.
     */
    public static Backoff forContention(Duration first, Duration longest) {
        return new Backoff(first, longest, 2, 1);
    }

    /** Returns random waits between the two durations. They do not grow with the number of failures. */
    public static Backoff between(Duration shortest, Duration longest) {
        double range = longest.minus(shortest).toNanos();
        return new Backoff(longest, longest, 1, range / longest.toNanos());
    }

    /**
     * Returns how long to wait after the given number of failures in a row.
     *
     * @param failures 1 or greater
     */
    public Duration after(int failures) {
        return after(failures, () -> ThreadLocalRandom.current().nextDouble());
    }

    /**
     * Returns how long to wait after the given number of failures in a row, with a given source of random numbers.
     *
     * @param random returns numbers from 0 (inclusive) to 1
     */
    public Duration after(int failures, DoubleSupplier random) {
        double full = Math.min((double) longest.toNanos(), first.toNanos() * Math.pow(factor, failures - 1.0));
        return Duration.ofNanos(Math.round(full * (1 - jitter * random.getAsDouble())));
    }

    /**
     * Blocks the calling thread for the time that {@link #after(int)} returns. An interrupt ends the wait early, and
     * the thread's interrupt flag stays set.
     */
    public void pause(int failures) {
        LockSupport.parkNanos(this, after(failures).toNanos());
    }
}
