package io.coordkit.lock.etcd;

import io.coordkit.config.Settings;
import io.coordkit.lock.LockClient;
import io.coordkit.lock.LockOptions;
import io.coordkit.lock.LockRuntime;
import io.coordkit.lock.Locks;
import io.coordkit.observe.CoordObserver;
import io.etcd.jetcd.Client;

/**
 * Creates clients for locks on etcd, through the client library jetcd. etcd must be version 3.4 or later.
 *
 * <p>Acquiring a free lock takes one transaction. Each waiter watches only the request ahead of it, so a release wakes
 * one waiter. Requests and releases of one client can share a transaction. For this, a release waits for at most one
 * millisecond. All locks of a client share one lease, and one call keeps this lease alive. With three members or more,
 * locks survive the loss of one member.
 *
 * <p>Processes get a lock in the order of their requests. With {@link LockOptions#fair}, this holds for each single
 * waiter. Each holder gets a fencing token, with which the guarded data can reject writes of older holders. The token
 * is made from etcd's revision number, so it is greater than all earlier tokens of that lock name.
 *
 * <h2>What is not promised</h2>
 *
 * <ul>
 *   <li>Threads of different processes do not get the lock in the order of their requests, unless
 *       {@link LockOptions#fair} is set. Without it, a process queues only once for all its threads, and hands the lock
 *       over among them first
 *   <li>If etcd is restored from a backup or rebuilt, fencing tokens start again from lower numbers, and fences can
 *       reject them. Then raise the era, a number in the configuration of your fences. With a higher era, fences accept
 *       lower tokens
 *   <li>Two clients can hold the same lock if the clocks of client and server run at different speeds. Check the
 *       fencing token where the data is written
 * </ul>
 *
 * <p>Use etcd 3.4.31, 3.5.13 or later. Earlier versions may revoke a lease although it was renewed, when a slow leader
 * is replaced. The client's locks are then lost.
 *
 * <p>etcd counts TTLs in whole seconds and has a minimum. A TTL of 100 ms works, but if a process dies, its locks stay
 * blocked for two seconds.
 *
 * <p>A lock from {@code withLease} uses a lease in etcd. If an answer is lost while such a lock is acquired or
 * extended, an unused etcd lease can remain until it expires. It blocks no lock.
 *
 * <h2>Settings</h2>
 *
 * <p>{@code docs/reference/settings.md} lists the settings below {@code coordkit.locks}.
 *
 * <p>If the server's {@code --max-txn-ops} is below 128, etcd may reject a transaction as too large. The client then
 * sends smaller ones by itself.
 *
 * <p>The returned clients are thread-safe.
 */
public final class EtcdLocks {
    private EtcdLocks() {}

    /** Creates a lock client that uses the caller's own jetcd client, with default options. */
    public static LockClient using(Client client) {
        return using(client, LockOptions.DEFAULTS, CoordObserver.NONE);
    }

    /**
     * Creates a lock client that uses the caller's own jetcd client. The caller closes the jetcd client. jetcd sets no
     * deadline for its calls. So while etcd is unavailable, calls stay queued in the jetcd client even after the lock
     * client has given them up. To prevent this, add an interceptor that sets deadlines.
     *
     * @throws io.coordkit.BackendUnreachableException if etcd does not answer
     */
    public static LockClient using(Client client, LockOptions options, CoordObserver observer) {
        return Locks.on(
                EtcdLockBackend.over(client, () -> {}, System::nanoTime), options, LockRuntime.standard(observer));
    }

    /** Creates a lock client with its own connection and default options. */
    public static LockClient connect(String uri) {
        return connect(uri, LockOptions.DEFAULTS, CoordObserver.NONE);
    }

    /**
     * Creates a lock client with its own connection, which is closed with the client.
     *
     * @param uri {@code etcd://[user:password@]host[:port][,host[:port]...]}, or {@code etcds://} for TLS with the
     *     certificates that Java trusts. List all members of the cluster, because the client skips those that are
     *     unavailable
     * @throws io.coordkit.ConfigurationException if the URI is malformed
     * @throws io.coordkit.BackendUnreachableException if etcd does not answer
     */
    public static LockClient connect(String uri, LockOptions options, CoordObserver observer) {
        return Locks.on(EtcdLockBackend.connect(uri, Settings.NONE), options, LockRuntime.standard(observer));
    }
}
