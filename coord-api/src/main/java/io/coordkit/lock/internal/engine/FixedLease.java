package io.coordkit.lock.internal.engine;

import io.coordkit.config.internal.LockSetting;
import java.time.Duration;

/**
 * How long a lock with a lease stays taken. Immutable.
 *
 * @param atLeast for how long the lock stays taken after it was acquired, even if it is released earlier; may be zero
 * @param atMost when the lock ends, counted from when it was acquired; 100 ms to 1 day
 */
record FixedLease(Duration atLeast, Duration atMost) {
    FixedLease {
        LockSetting.TTL.check("atMost", atMost);
        if (atLeast.isNegative() || atLeast.compareTo(atMost) > 0) {
            throw new IllegalArgumentException(
                    "atLeast must be between PT0S and atMost (" + atMost + "), was " + atLeast);
        }
    }

    /** Rejects a minimum time, because the store knows nothing of the lease of a read-write lock. */
    void requireNoMinimum(String label) {
        if (!atLeast.isZero()) {
            throw new UnsupportedOperationException("Lock '" + label
                    + "': the lease of a read-write lock cannot have a minimum time. Omit atLeast, or use a mutex");
        }
    }
}
