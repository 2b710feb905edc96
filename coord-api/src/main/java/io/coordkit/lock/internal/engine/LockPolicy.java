package io.coordkit.lock.internal.engine;

import io.coordkit.internal.logging.LogText;
import io.coordkit.lock.LockOptions;
import io.coordkit.time.Scheduler;

/**
 * How a held lock lasts and ends: by renewals until its release, by renewals until a deadline, or by a lease in the
 * store. A {@link LockDriver} chooses this once, so that its {@link LockState} need not know the kind of lock.
 *
 * @param timing has the time for which the store keeps the lock without a further call
 * @param handOvers how often in a row the lock may go to the next caller without the store
 * @param keepsOrder whether the next request may be sent before the last release is acknowledged
 */
record LockPolicy(LockId id, LockTiming timing, int handOvers, boolean keepsOrder) {

    /** @param renewed the timing of the client's renewed locks */
    static LockPolicy of(LockId id, LockOptions options, LockTiming renewed, Scheduler clock, boolean keepsOrder) {
        FixedLease lease = id.lease();
        return lease == null
                ? new LockPolicy(id, renewed, options.handOvers(), keepsOrder)
                : new LockPolicy(id, id.isRenewed() ? renewed : new LockTiming(clock, lease.atMost()), 0, false);
    }

    boolean hasLease() {
        return id.lease() != null;
    }

    /** Starts the timer that ends the lease of a lock which a caller has just got. */
    void beginLease(LockRequest held) {
        FixedLease lease = id.lease();
        if (lease != null && id.isRenewed()) {
            held.endAfter(lease.atMost());
        } else if (lease != null) {
            held.endAtDeadline();
        }
    }

    /** Returns the reason for the loss of a lock whose deadline has passed. */
    String whyExpired(LockRequest held) {
        if (!id.isRenewed() || held.expiry().endsAtLimit()) {
            return "its lease is over";
        }
        StoreFailures failures = held.failures();
        return "no renewal succeeded within the TTL of " + LogText.duration(timing.ttl())
                + (failures.last() == null ? "" : "; " + failures.describe());
    }
}
