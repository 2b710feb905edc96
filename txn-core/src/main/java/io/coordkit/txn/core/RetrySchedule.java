package io.coordkit.txn.core;

import io.coordkit.config.internal.TccSetting;
import io.coordkit.internal.concurrent.Backoff;
import java.time.Duration;
import java.util.function.DoubleSupplier;

/**
 * How long to wait before a failed operation is retried. Each wait is longer than the one before, up to a limit. A
 * part of each wait is random, so that clients that failed together do not return together. Source: Marc Brooker,
 * "Exponential Backoff And Jitter", AWS Architecture Blog, 2015. Immutable.
 *
 * @param first the wait after the first failure; 1 ms or longer
 * @param max the longest wait; from {@code first} to 1 hour
 * @param factor how much longer each wait is than the one before; 1 to 10
 * @param jitter the random part of each wait: 0 for none, 1 for all of it
 */
public record RetrySchedule(Duration first, Duration max, double factor, double jitter) {

    /** The first wait is 100 ms. Each further wait is twice as long, up to 10 s. Half of each wait is random. */
    public static final RetrySchedule DEFAULTS =
            new RetrySchedule(TccSetting.RETRY_FIRST.byDefault(), TccSetting.RETRY_MAX.byDefault(), 2.0, 0.5);

    public RetrySchedule {
        TccSetting.RETRY_FIRST.check("first", first);
        TccSetting.RETRY_MAX.atLeast(first).check("max", max);
        if (!(factor >= 1 && factor <= 10)) {
            throw new IllegalArgumentException("factor must be between 1 and 10, was " + factor);
        }
        if (!(jitter >= 0 && jitter <= 1)) {
            throw new IllegalArgumentException("jitter must be between 0 and 1, was " + jitter);
        }
    }

    /** The same schedule with another first and longest wait. */
    public RetrySchedule withWaits(Duration newFirst, Duration newMax) {
        return new RetrySchedule(newFirst, newMax, factor, jitter);
    }

    /**
     * The wait after that many failures.
     *
     * @param failures 1 or greater
     * @param random gives numbers from 0 (inclusive) to 1
     */
    public Duration delay(int failures, DoubleSupplier random) {
        if (failures < 1) {
            throw new IllegalArgumentException("failures must be 1 or greater, was " + failures);
        }
        return new Backoff(first, max, factor, jitter).after(failures, random);
    }

    /** Returns the longest wait of this schedule, which is {@code max} with the jitter applied. */
    public Duration slowest(DoubleSupplier random) {
        return new Backoff(max, max, factor, jitter).after(1, random);
    }
}
