package io.coordkit.id.redis;

import io.coordkit.config.Settings;
import io.coordkit.config.internal.KeyPrefix;
import io.coordkit.id.WorkerLeaseSource;
import io.coordkit.id.spi.WorkerLeaseProvider;
import io.coordkit.redis.internal.PrefixedConnection;
import io.coordkit.redis.internal.RedisAddress;
import io.coordkit.redis.internal.RedisClients;
import java.util.Optional;
import java.util.Set;

/**
 * Lets ID generators lease their worker IDs from Redis. A worker ID is a part of each snowflake ID, and
 * distinguishes the generators that run at the same time. This provider handles the URIs of a Redis server, of
 * sentinels and of a cluster.
 *
 * <p>The connection has the same settings as for Redis locks. Add the prefix {@code worker-} to each name, as in
 * {@code worker-user}. The names are {@code user}, {@code password}, {@code password-file}, {@code sentinel-user},
 * {@code sentinel-password}, {@code sentinel-password-file}, {@code ca}, {@code keystore}, {@code keystore-password}
 * and {@code client}.
 *
 * <p>The setting {@code worker-key-prefix} adds a prefix to all Redis keys: with {@code shop}, they begin with
 * {@code shop:}.
 */
class RedisWorkerLeaseProvider implements WorkerLeaseProvider {

    /** The public class that {@link java.util.ServiceLoader} needs. Other packages cannot name it. */
    public static final class Service extends RedisWorkerLeaseProvider {}

    @Override
    public Set<String> schemes() {
        return RedisAddress.SCHEMES;
    }

    @Override
    public WorkerLeaseSource open(String uri, Settings settings) {
        KeyPrefix prefix = KeyPrefix.of(settings, "worker-");
        return RedisIds.workersOver(PrefixedConnection.of(RedisIdOpener.open(uri, settings, "worker-"), prefix));
    }

    @Override
    public Optional<WorkerLeaseSource> using(Object client, Settings settings) {
        KeyPrefix prefix = KeyPrefix.of(settings, "worker-");
        return RedisClients.using(client).map(redis -> RedisIds.workersOver(PrefixedConnection.of(redis, prefix)));
    }
}
