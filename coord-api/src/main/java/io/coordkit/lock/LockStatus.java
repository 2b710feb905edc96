package io.coordkit.lock;

import io.coordkit.lock.internal.engine.LockEngine;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;

/**
 * The state of a lock as its store reports it. Values that the store cannot report are empty.
 *
 * <p>{@code since} is read from the server's clock, and with Redlock from the client's. It is empty on etcd, and for
 * readers on Redis.
 *
 * <p>With Redlock, {@code left} is the time until fewer than a majority of the servers keep the lock. On etcd, it is
 * the rest of the etcd lease, which the client's renewed locks share. On ZooKeeper, it is empty for a lock without a
 * lease, which ends with the client's session.
 *
 * <p>On Redis, {@code waiters} omits clients that were silent for one TTL. With Redlock, it is the highest number that
 * any server reports. On PostgreSQL, it can include clients that have died. On other databases it is always 0, because
 * waiters only poll.
 *
 * @param name the name of the lock
 * @param holder identifies the lock request that has the lock. It begins with the host and the process id of the client
 *     and a random number, as in {@code web-1.4711.09af...}
 * @param grant the number that the store gave to this holder. The holder's token is made from it; see
 *     {@link #leastToken}
 * @param since when the lock was granted; on ZooKeeper, when it was requested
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
