package io.coordkit.id.redis;

import io.coordkit.config.Settings;
import io.coordkit.id.RangeAllocator;
import io.coordkit.id.WorkerLeaseSource;
import io.coordkit.id.WorkerLeases;
import io.coordkit.redis.RedisAccess;
import io.coordkit.redis.internal.RedisConnection;
import io.coordkit.redis.redisson.internal.RedissonConnection;
import org.redisson.api.RedissonClient;

/**
 * Uses Redis as the store for ID generators, through the client library Redisson. Redis must be version 6.2
 * or later. Generators of type {@code snowflake} lease their worker IDs from the store. Generators of type
 * {@code segment} get ranges of IDs from it. A generator reserves its worker ID for some time ahead. That time is
 * its setting {@code window}, 10 s by default.
 *
 * <p><b>Worker IDs, promised:</b> a worker ID has one owner at a time, by the server's clock. Generators that
 * were paused or restarted never repeat an ID. This also holds if Redis restarts without its data or with older data,
 * as long as its clock does not go back. The reason is that after its start, Redis treats every worker ID as used for
 * one more window. So after a restart of Redis, generators can pause for one window and two seconds. A
 * failover to a replica that lacks the latest leases is safe too: the next owner of each worker ID waits for one window.
 *
 * <p><b>Worker IDs, not promised:</b> IDs can repeat if the old primary still accepts writes after a failover; see
 * {@code docs/reference/ids.md}. If you need more, use etcd or ZooKeeper.
 *
 * <p><b>Ranges, promised:</b> no ID is in two ranges, even if Redis loses data in a restart or a failover. For that,
 * you also pass a durable store, such as a database. It is called the floor, and reserves IDs before Redis hands them
 * out. After a restart, Redis ignores its old data and uses newly reserved IDs. The ranges ascend, except for a range
 * that is allocated at the moment when Redis loses its data. A restart wastes the IDs that were reserved but not used.
 *
 * <p>Never run {@code FLUSHALL} while ranges are being allocated, because IDs could repeat. Eviction of keys has the
 * same effect. So this class refuses to allocate ranges on a Redis with {@code maxmemory} and a
 * {@code maxmemory-policy} that begins with {@code allkeys}. Worker IDs are allowed there: if a record is evicted,
 * its generator pauses, but no ID repeats.
 *
 * <p>Scripts use the command {@code INFO} to detect a restart of Redis. Servers that reject {@code INFO} in scripts
 * cannot be used.
 *
 * <p>Thread-safe.
 *
 * <p><b>Key layout,</b> version 1: {@code ck:ids:{TAG}:w} is a hash that maps each worker ID to
 * {@code OWNER RESERVED_UNTIL}. {@code ck:ids:{TAG}:h} maps it to the replication ID with which that record was written.
 * {@code ck:ids:{TAG}:r} is a hash for ranges. Its field {@code of} has the run ID and
 * the replication ID of the server. {@code from} and {@code to} limit the reserved IDs, {@code size} is their number,
 * and {@code used} says how many were handed out. {@code n} counts the changes. The settings {@code key-prefix} and
 * {@code worker-key-prefix} put {@code PREFIX:} before these keys.
 */
public final class RedisIds {
    private RedisIds() {}

    /**
     * Leases worker IDs through an existing Redisson client. The caller closes the client.
     *
     * @throws io.coordkit.BackendUnreachableException if Redis does not answer
     */
    public static WorkerLeaseSource workers(RedissonClient redisson) {
        return WorkerLeases.on(RedisWorkers.over(RedissonConnection.using(redisson), () -> {}));
    }

    /**
     * Leases worker IDs through a new connection, which is closed with the returned source.
     *
     * @param uri {@code redis://[[user:]password@]host[:port][/database]}, or {@code rediss://} for TLS. Sentinels
     *     and clusters have the same URIs as for locks
     * @throws io.coordkit.ConfigurationException if the URI is malformed, or Redis rejects the login or {@code INFO} in
     *     scripts
     * @throws io.coordkit.BackendUnreachableException if Redis does not answer
     */
    public static WorkerLeaseSource workers(String uri) {
        return workersOver(RedisIdOpener.open(uri, Settings.NONE, ""));
    }

    /** Leases worker IDs through this connection, which is closed with the returned source. */
    static WorkerLeaseSource workersOver(RedisConnection redis) {
        try {
            return WorkerLeases.on(RedisWorkers.over(redis, redis::close));
        } catch (RuntimeException e) {
            redis.close();
            throw e;
        }
    }

    /**
     * Leases worker IDs through a connection of the caller, for example through Lettuce. The caller closes the
     * connection after the returned source.
     *
     * @throws io.coordkit.BackendUnreachableException if Redis does not answer
     */
    public static WorkerLeaseSource workersOn(RedisAccess redis) {
        return WorkerLeases.on(RedisWorkers.over(RedisConnection.of(redis), () -> {}));
    }

    /**
     * Allocates ranges of IDs with default options. See
     * {@link #ranges(RedissonClient, RangeAllocator, RedisRangeOptions)}.
     */
    public static RangeAllocator ranges(RedissonClient redisson, RangeAllocator floor) {
        return ranges(redisson, floor, RedisRangeOptions.DEFAULTS);
    }

    /**
     * Allocates ranges of IDs through an existing Redisson client.
     *
     * @param floor a durable allocator, for example in a database. It reserves large ranges, and Redis divides them
     *     into small ones. Do not use the floor for anything else, and never replace it by another one. The caller
     *     first closes this allocator, then the floor and the client
     * @throws io.coordkit.ConfigurationException if the floor's ranges do not ascend, for example because it uses
     *     several databases. Also if Redis may evict the counters of ranges, or rejects {@code INFO} in scripts
     * @throws io.coordkit.BackendUnreachableException if Redis does not answer
     */
    public static RangeAllocator ranges(RedissonClient redisson, RangeAllocator floor, RedisRangeOptions options) {
        return RedisRanges.over(RedissonConnection.using(redisson), floor, options, () -> {});
    }

    /**
     * Allocates ranges of IDs like {@link #ranges(RedissonClient, RangeAllocator, RedisRangeOptions)}, but through a
     * connection of the caller, for example through Lettuce. The caller first closes this allocator, then the floor and
     * the connection.
     */
    public static RangeAllocator rangesOn(RedisAccess redis, RangeAllocator floor, RedisRangeOptions options) {
        return RedisRanges.over(RedisConnection.of(redis), floor, options, () -> {});
    }
}
