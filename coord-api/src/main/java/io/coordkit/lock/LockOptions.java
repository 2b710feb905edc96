package io.coordkit.lock;

import io.coordkit.config.internal.LockSetting;
import java.time.Duration;

/**
 * How a lock client renews its locks and hands them over. Immutable.
 *
 * @param ttl how long the store keeps a lock after the last renewal; 100 ms to 1 day, default 30 s. The client renews
 *     its locks every third of this time
 * @param handOvers how many times in a row the callers in one client may hand a lock over to each other without a call
 *     to the store; 0 to 1,023, default 64. Each hand-over creates a new token. With 0, other processes get a chance
 *     after each release. They also get one if this client has kept the lock for more than one TTL: the lock is then
 *     released and not handed over
 * @param fair true if the waiters of all fair clients get a lock in the order of their requests to the store; default
 *     false. Every waiter then queues in the store, up to 256 of one client for one lock at a time, and
 *     {@code handOvers} has no effect. The backend must guarantee {@link LockGuarantee#FAIR}
 * @param leasedRequests how many of this client's waiters with a lease may be in the store's queue of one mutex; 1 to
 *     256, default 8. More gives them more turns, and other processes wait longer
 */
public record LockOptions(Duration ttl, int handOvers, boolean fair, int leasedRequests) {

    /** TTL 30 s, 64 local hand-overs, not fair, 8 leased requests. */
    public static final LockOptions DEFAULTS = new LockOptions(
            LockSetting.TTL.byDefault(),
            LockSetting.HAND_OVERS.byDefault(),
            LockSetting.FAIR.byDefault(),
            LockSetting.LEASED_REQUESTS.byDefault());

    public LockOptions {
        LockSetting.TTL.check(ttl);
        LockSetting.HAND_OVERS.check(handOvers);
        LockSetting.LEASED_REQUESTS.check(leasedRequests);
    }

    /** Returns these options with another TTL. */
    public LockOptions withTtl(Duration newTtl) {
        return new LockOptions(newTtl, handOvers, fair, leasedRequests);
    }

    /** Returns these options with another value of {@code handOvers}. */
    public LockOptions withHandOvers(int newHandOvers) {
        return new LockOptions(ttl, newHandOvers, fair, leasedRequests);
    }

    /** Returns these options with another value of {@code fair}. */
    public LockOptions withFair(boolean nowFair) {
        return new LockOptions(ttl, handOvers, nowFair, leasedRequests);
    }

    /** Returns these options with another value of {@code leasedRequests}. */
    public LockOptions withLeasedRequests(int newLeasedRequests) {
        return new LockOptions(ttl, handOvers, fair, newLeasedRequests);
    }
}
