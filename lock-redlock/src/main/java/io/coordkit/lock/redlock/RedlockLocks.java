package io.coordkit.lock.redlock;

import io.coordkit.config.Settings;
import io.coordkit.config.internal.KeyPrefix;
import io.coordkit.config.internal.TlsSettings;
import io.coordkit.lock.LockClient;
import io.coordkit.lock.LockOptions;
import io.coordkit.lock.LockRuntime;
import io.coordkit.lock.Locks;
import io.coordkit.observe.CoordObserver;
import io.coordkit.redis.RedisAccess;
import io.coordkit.redis.internal.RedisConnection;
import io.coordkit.redis.redisson.internal.RedissonConnection;
import java.util.List;
import java.util.Optional;
import org.redisson.api.RedissonClient;

/**
 * Creates clients for locks on several independent Redis servers, called nodes, through the client library Redisson. A
 * client holds a lock if a quorum (a majority) of the nodes has voted for it. The number of nodes must be odd and at
 * least 3. Each needs Redis 6.2 or later.
 *
 * <p>Of 2k + 1 nodes, k may be dead, hang or restart without their data. Two clients still never hold the same lock at
 * the same time, as long as no server's clock jumps. The client asks all nodes in parallel. A call ends as soon as the
 * missing answers cannot change its result.
 *
 * <p>Each holder of a lock gets a fencing token, with which the guarded data can reject writes of older holders. A
 * token is greater than all earlier tokens of that lock name. This also holds after nodes have lost their data, if the
 * clients' clocks differ by less than the max TTL minus the node timeout.
 *
 * <p>A node that is new or may have lost data does not vote until the max TTL has passed. The scripts on the nodes
 * ensure this.
 *
 * <p>Waiters do not get the lock in the order of their requests. As with every lock that expires, a process can be
 * delayed and not know that it has lost the lock. So check the fencing token where the data is written.
 * {@code docs/contributors/redlock.md} explains why the algorithm is correct.
 *
 * <p>A node must not be part of a replication with failover, and all clients must use the same nodes. The nodes must
 * allow the command {@code INFO} inside scripts. A user with an access
 * control list needs the rights {@code ~ckr:* &ckr:* +@read +@write +@scripting +@pubsub +@connection +info +time}.
 *
 * <h2>Addresses and settings</h2>
 *
 * <p>{@link Locks#open(String, Settings, CoordObserver)} accepts URIs of the form {@code
 * redlock://[[user:]password@]host[:port],host[:port],host[:port][/database]}. With {@code redlocks://}, the
 * connections use TLS, and the servers' certificates must contain the host names. User and password are
 * percent-encoded. If the text before the {@code @} has no colon, it is the default user's password.
 *
 * <p>{@code docs/reference/settings.md} lists the settings below {@code coordkit.locks}. With the {@code key-prefix}
 * {@code shop}, the user's rights need the patterns {@code ~shop:* &shop:*}.
 *
 * <p>The returned clients are thread-safe.
 */
public final class RedlockLocks {
    private RedlockLocks() {}

    /** Creates a lock client that uses the caller's own Redisson clients, one for each node, with default options. */
    public static LockClient using(List<RedissonClient> nodes) {
        return using(nodes, RedlockOptions.DEFAULTS, LockOptions.DEFAULTS, CoordObserver.NONE);
    }

    /**
     * Creates a lock client that uses the caller's own Redisson clients, one for each node. The caller closes the
     * Redisson clients. Give them a short command timeout and few retries. If a node does not answer, calls to it stay
     * queued in its Redisson client until the timeout and the retries are over.
     *
     * @throws io.coordkit.ConfigurationException if the number of nodes is even or less than 3, or if the TTL does not
     *     fit the options. Also if a node cannot be used. The message gives the reason: the server is the same as that
     *     of another node, is not a single server, is a replica, is older than 6.2, may evict keys, or was set up for
     *     other options
     * @throws io.coordkit.BackendUnreachableException if no quorum of the nodes answers
     */
    public static LockClient using(
            List<RedissonClient> nodes, RedlockOptions redlock, LockOptions options, CoordObserver observer) {
        return create(nodes.stream().map(RedissonConnection::using).toList(), redlock, options, observer);
    }

    /** Creates a lock client that uses connections of the caller, one for each node, with default options. */
    public static LockClient on(List<? extends RedisAccess> nodes) {
        return on(nodes, RedlockOptions.DEFAULTS, LockOptions.DEFAULTS, CoordObserver.NONE);
    }

    /**
     * Creates a lock client that uses connections of the caller, one for each node, for example through Lettuce. The
     * caller closes the connections after the lock client.
     *
     * @throws io.coordkit.ConfigurationException as {@link #using(List, RedlockOptions, LockOptions, CoordObserver)}
     * @throws io.coordkit.BackendUnreachableException if no quorum of the nodes answers
     */
    public static LockClient on(
            List<? extends RedisAccess> nodes, RedlockOptions redlock, LockOptions options, CoordObserver observer) {
        return create(nodes.stream().map(RedisConnection::of).toList(), redlock, options, observer);
    }

    private static LockClient create(
            List<? extends RedisConnection> nodes,
            RedlockOptions redlock,
            LockOptions options,
            CoordObserver observer) {
        redlock.requireTtl(options.ttl());
        return Locks.on(RedlockConnection.over(nodes, redlock), options, LockRuntime.standard(observer));
    }

    /** Creates a lock client with its own connections and default options. */
    public static LockClient connect(String... nodes) {
        return connect(List.of(nodes), RedlockOptions.DEFAULTS, LockOptions.DEFAULTS, CoordObserver.NONE);
    }

    /**
     * Creates a lock client with its own connections, which are closed with the client. If a node does not answer, the
     * client tries to connect again when it next needs this node.
     *
     * @param nodes for each node {@code redis://[[user:]password@]host[:port][/database]}, or {@code rediss://} for TLS
     *     with the certificates that Java trusts
     * @throws io.coordkit.ConfigurationException as {@link #using(List, RedlockOptions, LockOptions, CoordObserver)}
     *     does, or if a URI is malformed
     * @throws io.coordkit.BackendUnreachableException if no quorum of the nodes answers, or too many nodes reject the
     *     user or the connection
     */
    public static LockClient connect(
            List<String> nodes, RedlockOptions redlock, LockOptions options, CoordObserver observer) {
        redlock.requireTtl(options.ttl());
        return Locks.on(
                RedlockConnection.open(
                        nodes.stream().map(RedlockConnection::node).toList(),
                        redlock,
                        TlsSettings.NONE,
                        KeyPrefix.NONE,
                        Optional.empty(),
                        true),
                options,
                LockRuntime.standard(observer));
    }
}
