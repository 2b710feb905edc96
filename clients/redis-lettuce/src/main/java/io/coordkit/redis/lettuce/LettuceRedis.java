package io.coordkit.redis.lettuce;

import io.coordkit.redis.RedisAccess;
import io.lettuce.core.AbstractRedisClient;
import io.lettuce.core.RedisClient;
import io.lettuce.core.cluster.RedisClusterClient;

/**
 * Lets locks, fences and ID stores use Redis through the client library Lettuce, version 6.6 or later.
 *
 * <pre>{@code
 * RedisAccess redis = LettuceRedis.of(redisClient);
 * LockClient locks = RedisLocks.on(redis);
 * RedisFence fence = RedisFence.on(redis, 1);
 * }</pre>
 *
 * <p>Everything that uses one {@link RedisAccess} shares one connection for calls and one for messages. In a cluster,
 * there is one of each for every node that is needed. They are opened when they are first needed. If the first attempt
 * fails, the next call tries again. A call fails if Redis does not answer within 3 seconds, or if no connection is open
 * within 10 seconds, whatever the timeouts of the client. These connections are replaced if they remain silent, or
 * if their server has become a replica. The other connections of the client are not touched.
 *
 * <p>With sentinels, one more connection asks a sentinel for the primary twice per second, until this access is closed.
 * When the sentinel names another primary, the connections move there.
 *
 * <p>All processes that use the same locks must use the same database number and the same names of keys. A process
 * whose Redisson client has a {@code NameMapper} uses other keys. A process with Lettuce does not see its locks, and
 * both could hold the same lock without an error.
 *
 * <h2>Many threads</h2>
 *
 * <p>If many threads use locks at the same time, fewer writes to the network make them faster. Connections that
 * Coordkit opens by URI do this. For your own client, add Netty's {@code FlushConsolidationHandler} to the pipeline
 * with {@code ClientResources.builder().nettyCustomizer(…)}.
 *
 * <h2>On a cluster</h2>
 *
 * <p>While callers wait for locks, Coordkit makes the client ask every 10 seconds which node has which keys, and also
 * after a failed call. The client notices a change sooner if its own refresh is on. With Spring Boot, set
 * {@code spring.data.redis.lettuce.cluster.refresh.adaptive} to {@code true}.
 *
 * <h2>In production</h2>
 *
 * <ul>
 *   <li>Lettuce and Redisson processes share their locks if they use the same database number. If you mix them, do not
 *       give Redisson a {@code NameMapper}. It renames the keys, so a Lettuce process and a Redisson process could hold
 *       the same lock at once.
 *   <li>In a cluster, enable Lettuce's topology refresh, so that it detects a failover at once. With Spring Boot, set
 *       {@code spring.data.redis.lettuce.cluster.refresh.adaptive=true}.
 *   <li>If your application saturates {@code ForkJoinPool.commonPool()}, set {@code coordkit.locks.uri} to a Redis URI,
 *       not to {@code app:redis}. The latter selects Spring's Redis client, which may wait for a thread of that pool to
 *       authenticate a connection. With a URI, Coordkit's own client authenticates without that pool.
 * </ul>
 */
public final class LettuceRedis {
    private LettuceRedis() {}

    /**
     * Uses a Lettuce client of the caller, which stays open and keeps its options. With Spring Data Redis, it is
     * returned by {@code LettuceConnectionFactory.getRequiredNativeClient()}.
     *
     * @param client a {@link RedisClient} that was created with a URI, or a {@link RedisClusterClient}
     */
    public static RedisAccess of(AbstractRedisClient client) {
        if (client instanceof RedisClient single) {
            LettuceTopology topology = new SingleServerTopology(
                    single, true, SentinelWatch.of(single).orElse(null));
            return new LettuceConnection(topology, LettuceConnection.CALL_TIMEOUT, () -> {});
        }
        if (client instanceof RedisClusterClient cluster) {
            return new LettuceConnection(new ClusterTopology(cluster), LettuceConnection.CALL_TIMEOUT, () -> {});
        }
        throw new IllegalArgumentException(
                "client must be a RedisClient or a RedisClusterClient, was " + client.getClass());
    }
}
