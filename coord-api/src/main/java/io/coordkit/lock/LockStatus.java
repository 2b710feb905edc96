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
 * the remaining time of etcd's own lease, which all automatically renewed locks of one client share. On ZooKeeper, it
 * is empty for a lock without a lease, which ends with the client's session.
 *
 * <p>On Redis, {@code waiters} omits clients that were silent for one TTL. With Redlock, it is the highest number that
 * any server reports. On PostgreSQL, it can include clients that have died. On other databases it is always 0, because
 * waiters only poll.
 *
 * @param name the name of the lock
 * @param holder identifies the lock request that has the lock. It begins with the host and the process ID of the client
 *     and a random number, as in {@code web-1.4711.09af...}
 * @param grant the number that the store gave to this holder. The holder's token is made from it; see
 *     {@link #leastToken}
 * @param since when the lock was granted; on ZooKeeper, when it was requested
 * @param left the time until the lock expires, if it is not renewed
 * @param waiters the number of lock requests in the store's queue. The waiters of a client share one request if they
 *     have the same lease or none, unless the client is fair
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
     * Returns the smallest fencing token that the holder can have. The store does not know the exact token, because
     * callers in one client can hand the lock over to each other without the store. Each such hand-over adds one to the
     * token. For the readers of a read-write lock, add one more.
     */
    public long leastToken() {
        return grant << LockEngine.HAND_OVER_BITS;
    }
}
