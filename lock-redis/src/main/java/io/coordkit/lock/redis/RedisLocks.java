package io.coordkit.lock.redis;

import io.coordkit.config.Settings;
import io.coordkit.lock.LockClient;
import io.coordkit.lock.LockOptions;
import io.coordkit.lock.LockRuntime;
import io.coordkit.lock.Locks;
import io.coordkit.observe.CoordObserver;
import io.coordkit.redis.RedisAccess;
import io.coordkit.redis.internal.AcknowledgedCalls;
import io.coordkit.redis.internal.RedisAddress;
import io.coordkit.redis.internal.RedisConnection;
import io.coordkit.redis.redisson.internal.RedissonConnection;
import org.redisson.api.RedissonClient;

/**
 * Creates clients for locks on Redis, through the client library Redisson. Redis must be version 6.2 or later. It can
 * be a single server, a primary with sentinels, or a cluster.
 *
 * <p>Each operation is one atomic script. A background task renews the locks in batches, and calls all shards in
 * parallel. If a shard does not answer, only its own locks are lost. A release wakes only one waiter, by
 * publish/subscribe. All locks of a client share its connections, its timer and its threads. When a lock is released or
 * expires, no key of its own is left in Redis.
 *
 * <h2>Fencing tokens</h2>
 *
 * <p>Each holder of a lock gets a fencing token, with which the guarded data can reject writes of older holders. A
 * token is greater than all earlier tokens of that lock name, even after a clock rollback on the server.
 *
 * <p>The token is made from a number, which is the server's clock in microseconds. If that is not higher than the last
 * number, the last number plus one is used. For this purpose, Redis keeps the last number in a key that never expires.
 * Many lock names share such a key, so there are at most 256 of them.
 *
 * <p>Tokens also rise after Redis has restarted without its data, if its clock is not behind its value before the
 * restart. After a failover, the last number may be lost, because it may not have reached the new primary. Tokens then
 * rise if the clock of the new primary lags behind the old one's by less than the failover took.
 *
 * <h2>Restarts and failovers</h2>
 *
 * <p>Redis may lose locks in a restart or failover. So a new primary grants none during a grace period of 5 s, in which
 * the holders write theirs again, with the same token. The methods of this class wait for the end of that period. Each
 * client asks each primary twice a second whether it has changed.
 * {@code docs/reference/lock-stores.md} lists the cases in which a lock can still have two holders.
 *
 * <p>The client follows the redirections of a cluster. If an old primary rejects a write with {@code READONLY},
 * {@code MASTERDOWN} or {@code LOADING}, the client opens new connections and retries the call. With sentinels, it asks
 * for the primary twice per second, because the old primary accepts writes for about ten more seconds and then loses
 * them. Connections that have gone silent are replaced after about three seconds.
 *
 * <h2>What is not promised</h2>
 *
 * <p>By default, a primary that is cut off from all its replicas continues to grant locks. The Redis setting
 * {@code min-replicas-to-write} limits for how long. With the setting or argument {@code replica-acks}, a lock counts
 * only when that many replicas have it; see below.
 *
 * <p>Waiters in different processes do not get the lock in the order of their requests. So {@link LockOptions#fair} is
 * rejected.
 *
 * <h2>Requirements</h2>
 *
 * <p>A Redis that may evict locks is rejected, see {@link RedisLockOptions#evictionAllowed}. If the Redis user may not
 * run {@code INFO}, the server is accepted without this check, and a warning is logged. A user with an access control
 * list needs the rights {@code ~ck:* &ck:* +@read +@write +@scripting +@pubsub +@connection +info +time}. On a cluster,
 * {@code +cluster} is needed too.
 *
 * <h2>On a cluster</h2>
 *
 * <ul>
 *   <li>Set {@code cluster-require-full-coverage} to {@code no} on all nodes. With the default, {@code yes}, the whole
 *       cluster stops if one shard is lost with all its replicas, and then no lock works
 *   <li>While a slot moves to another node, its locks cannot be acquired. Waiting callers try again until the slot has
 *       moved. Callers that do not wait get the error that the store is unreachable. Renewals may fail too, so a slot
 *       should move within a third of the TTL
 *   <li>A lock client subscribes to up to 256 channels, one for each group of lock names in which it has waited. If you
 *       pass your own Redisson client, these channels count towards its limit for each node. This limit is
 *       {@code subscriptionsPerConnection} times {@code subscriptionConnectionPoolSize}, 250 by default. Raise it by
 *       256 for each lock client
 * </ul>
 *
 * <h2>Addresses</h2>
 *
 * <ul>
 *   <li>{@code redis://[[user:]password@]host[:port][/database]} is a single server
 *   <li>{@code redis+sentinel://[[user:]password@]host[:port][,host[:port]...]/master-name[/database]} lists sentinels.
 *       One that answers is enough. User and password are those of the Redis servers
 *   <li>{@code redis+cluster://[[user:]password@]host[:port][,host[:port]...]} lists nodes of a cluster. One that
 *       answers is enough
 * </ul>
 *
 * <p>With {@code rediss} in place of {@code redis}, all connections use TLS, including those to sentinels. The servers'
 * certificates must contain the host names. User and password are percent-encoded. If the text before the {@code @} has
 * no colon, it is the default user's password, as for {@code redis-cli}. {@code :password@} means the same.
 *
 * <h2>Settings</h2>
 *
 * <p>{@code docs/reference/settings.md} lists the settings below {@code coordkit.locks}. With the {@code key-prefix}
 * {@code shop}, the user's rights need the patterns {@code ~shop:* &shop:*}.
 *
 * <p>The returned clients are thread-safe.
 *
 * <h2>Replica acknowledgement</h2>
 *
 * <p>If too few replicas answer within 500 ms, an acquiring client releases the lock, and retries until the caller's
 * timeout. The watchdog retries a renewal within the TTL. {@code Hold.extend} throws a
 * {@code LockUnreachableException}, and the old expiry stays. Releases, forced releases, {@code RedisFence} and IDs
 * never wait for replicas. A proxy in front of Redis must support {@code WAIT}.
 *
 * <p>Concurrent calls share one {@code WAIT}, which starts after the previous one returns. A notified waiter calls
 * Redis again to confirm its lock, and a client requests a lock again only when Redis has answered its release.
 * Counting the connected replicas takes one more round trip. Each client opens one more connection for each primary, or
 * two with Lettuce in a cluster. In one measurement on two shared cores, one thread reached about half of the default
 * throughput, and 32 threads about two thirds.
 *
 * <p>With a number of replicas, a failover to a replica of Redis 7 or later has no grace period. A lock can then have two
 * holders in these cases:
 *
 * <ul>
 *   <li>A process without {@code replica-acks} acquires the lock.
 *   <li>A failover promotes a replica that has not acknowledged the lock. Sentinel and Redis Cluster prefer the most
 *       up-to-date replica, but that one may be unreachable, or have a worse {@code replica-priority}.
 *   <li>Split brain: the old primary still runs with enough replicas, in a network partition or briefly during
 *       {@code SENTINEL FAILOVER}. Setting {@code replica-acks} to the total number of replicas prevents this, and also
 *       the promotion of a replica that lacks the lock. But one failed replica then stops all locking.
 *   <li>A replica restarts without its latest writes, and becomes the primary. {@code WAIT} does not wait for an fsync.
 *   <li>A cluster migrates the lock's hash slot, and the new primary fails before it has replicated the migrated keys.
 *   <li>A server's clock jumps forward, or the new primary's clock is ahead of the old one's.
 * </ul>
 *
 * <h2>Your own Redisson client</h2>
 *
 * <ul>
 *   <li>With Sentinel or Redis Cluster, set Redisson's {@code subscriptionMode} to {@code MASTER}.
 *   <li>In a cluster, set {@code scanInterval} to 1 s. With its default of 5 s, Redisson may find a new primary only
 *       after the grace period.
 *   <li>If Redis does not answer Coordkit for a second, Coordkit sends {@code PING} over the idle connections of the
 *       pool, and reconnects those that stay silent. It cannot do that through a wrapper around the client, nor for
 *       subscriptions. So set {@code pingConnectionInterval} to at most 5 s.
 *   <li>For faster locking, give Redisson a pool of at least 10 connections, and {@code retryAttempts} of at least 1.
 *       Only then does Coordkit borrow one connection per primary, and pipeline its lock commands over it. However, a
 *       failing call can then take longer, by up to Redisson's {@code timeout}. For Redlock, use short timeouts and few
 *       retries.
 *   <li>If your {@code RedissonClient} uses a single address that moves to the new primary in a failover, it may stay
 *       connected to the old primary, and get {@code READONLY} errors. Coordkit then reconnects all of that client's
 *       connections, including those that your application uses. In-flight commands finish, but your subscriptions can
 *       miss messages.
 * </ul>
 */
public final class RedisLocks {
    /**
     * The value of {@code replicaAcks} for all replicas that are connected, as {@code replica-acks=connected}. Locks then
     * keep working while a replica is down, but a failover to that replica can lose them.
     */
    public static final int CONNECTED_REPLICAS = AcknowledgedCalls.CONNECTED;

    private RedisLocks() {}

    /** Creates a lock client that uses the caller's own Redisson client, with default options. */
    public static LockClient using(RedissonClient redisson) {
        return using(redisson, RedisLockOptions.DEFAULTS, CoordObserver.NONE);
    }

    /**
     * As {@link #using(RedissonClient, RedisLockOptions, CoordObserver)}, with the defaults of
     * {@link RedisLockOptions}.
     */
    public static LockClient using(RedissonClient redisson, LockOptions options, CoordObserver observer) {
        return using(redisson, new RedisLockOptions(options, false), observer);
    }

    /**
     * Creates a lock client that uses the caller's own Redisson client. The caller closes the Redisson client. With
     * sentinels or a cluster, set its {@code subscriptionMode} to {@code MASTER}. Otherwise a release wakes up to eight
     * waiters instead of one.
     *
     * @throws io.coordkit.BackendUnreachableException if Redis does not answer
     * @throws io.coordkit.ConfigurationException if Redis is older than 6.2 or may evict locks, or if Redisson's
     *     NameMapper changes the end of a name
     */
    public static LockClient using(RedissonClient redisson, RedisLockOptions options, CoordObserver observer) {
        return using(redisson, options, 0, observer);
    }

    /**
     * As {@link #using(RedissonClient, RedisLockOptions, CoordObserver)}, with replica acknowledgement.
     *
     * @param replicaAcks how many replicas must acknowledge each grant, lease and renewal: 0 or greater, or {@link #CONNECTED_REPLICAS}
     * @throws io.coordkit.ConfigurationException also if replicas must acknowledge, and the client is a wrapper
     */
    public static LockClient using(
            RedissonClient redisson, RedisLockOptions options, int replicaAcks, CoordObserver observer) {
        return create(RedissonConnection.using(redisson), options, replicaAcks, observer);
    }

    /** Creates a lock client that uses a connection of the caller, with default options. */
    public static LockClient on(RedisAccess redis) {
        return on(redis, RedisLockOptions.DEFAULTS, CoordObserver.NONE);
    }

    /**
     * Creates a lock client that uses a connection of the caller, for example through Lettuce. The caller closes the
     * connection after the lock client.
     *
     * @throws io.coordkit.BackendUnreachableException if Redis does not answer
     * @throws io.coordkit.ConfigurationException if Redis is older than 6.2 or may evict locks
     */
    public static LockClient on(RedisAccess redis, RedisLockOptions options, CoordObserver observer) {
        return on(redis, options, 0, observer);
    }

    /**
     * As {@link #on(RedisAccess, RedisLockOptions, CoordObserver)}, with replica acknowledgement.
     *
     * @param replicaAcks how many replicas must acknowledge each grant, lease and renewal: 0 or greater, or {@link #CONNECTED_REPLICAS}
     */
    public static LockClient on(RedisAccess redis, RedisLockOptions options, int replicaAcks, CoordObserver observer) {
        return create(RedisConnection.of(redis), options, replicaAcks, observer);
    }

    private static LockClient create(
            RedisConnection redis, RedisLockOptions options, int replicaAcks, CoordObserver observer) {
        return Locks.on(
                RedisLockBackend.over(redis, () -> {}, RedisPolicy.of(options, replicaAcks)),
                options.locks(),
                LockRuntime.standard(observer));
    }

    /** Creates a lock client with its own connection and default options. */
    public static LockClient connect(String uri) {
        return connect(uri, RedisLockOptions.DEFAULTS, CoordObserver.NONE);
    }

    /** As {@link #connect(String, RedisLockOptions, CoordObserver)}, with the defaults of {@link RedisLockOptions}. */
    public static LockClient connect(String uri, LockOptions options, CoordObserver observer) {
        return connect(uri, new RedisLockOptions(options, false), observer);
    }

    /**
     * Creates a lock client with its own connection, which is closed with the client.
     *
     * @param uri an address in one of the forms that the description of this class lists
     * @throws io.coordkit.ConfigurationException if the URI is malformed, or Redis is older than 6.2 or may evict locks
     * @throws io.coordkit.BackendUnreachableException if Redis does not answer, or rejects the user or the connection
     */
    public static LockClient connect(String uri, RedisLockOptions options, CoordObserver observer) {
        return connect(uri, options, 0, observer);
    }

    /**
     * As {@link #connect(String, RedisLockOptions, CoordObserver)}, with replica acknowledgement.
     *
     * @param replicaAcks how many replicas must acknowledge each grant, lease and renewal: 0 or greater, or {@link #CONNECTED_REPLICAS}
     */
    public static LockClient connect(String uri, RedisLockOptions options, int replicaAcks, CoordObserver observer) {
        return Locks.on(
                RedisLockOpener.open(RedisAddress.parse(uri), Settings.NONE, RedisPolicy.of(options, replicaAcks)),
                options.locks(),
                LockRuntime.standard(observer));
    }
}
