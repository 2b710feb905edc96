package io.coordkit.lock;

import io.coordkit.lock.internal.engine.LockEngine;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;

/**
 * The state of a lock as its store reports it. Values that the store cannot report are empty.
 *
 * @param name the name of the lock
 * @param holder identifies the lock request that has the lock. It begins with the host and the process id of the client
 *     and a random number, as in {@code web-1.4711.09af...}
 * @param grant the number that the store gave to this holder. The holder's token is made from it; see
 *     {@link #leastToken}
 * @param since when the lock was granted; on etcd and ZooKeeper, when it was requested
 * @param left the time until the lock expires, if it is not renewed
 * @param waiters the number of lock requests in the store's queue. All waiters of a client share one request, unless
 *     the client is fair
 * @param revoked true if the lock was released by force, so that its holder cannot renew it
 */
public record LockStatus(
        String name,
        String holder,
        long grant,
        Optional<Instant> since,
        Optional<Duration> left,
        int waiters,
        boolean revoked) {

    /**
     * Returns the smallest fencing token that the holder can have. The real token is greater by one for each time that
     * callers in the holder's client have handed the lock over to each other. The tokens of readers are greater by one
     * more.
     */
    public long leastToken() {
        return grant << LockEngine.HAND_OVER_BITS;
    }
}
