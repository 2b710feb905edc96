package io.coordkit.lock.redis;

import io.coordkit.config.Settings;
import io.coordkit.config.internal.KeyPrefix;
import io.coordkit.internal.assembly.PartContext;
import io.coordkit.lock.spi.LockBackend;
import io.coordkit.lock.spi.LockBackendProvider;
import io.coordkit.redis.internal.PrefixedConnection;
import io.coordkit.redis.internal.RedisAddress;
import io.coordkit.redis.internal.RedisClients;
import io.coordkit.redis.internal.RedisConnection;
import java.net.URI;
import java.util.Optional;
import java.util.Set;

/**
 * Connects lock clients to Redis. This provider handles URIs that begin with {@code redis} or {@code rediss}.
 * {@link RedisLocks} describes the URIs and the settings.
 */
class RedisLockProvider extends PartContext.Aware implements LockBackendProvider {

    /** The public class that {@link java.util.ServiceLoader} needs. Other packages cannot name it. */
    public static final class Service extends RedisLockProvider {}

    @Override
    public Set<String> schemes() {
        return RedisAddress.SCHEMES;
    }

    @Override
    public LockBackend open(URI uri, Settings settings) {
        RedisPolicy policy = RedisPolicy.of(settings);
        return RedisLockOpener.open(
                RedisAddress.of(uri), settings, context().isReadOnly() ? policy.onlyReading() : policy);
    }

    @Override
    public Optional<LockBackend> using(Object client, Settings settings) {
        RedisPolicy policy = RedisPolicy.of(settings);
        KeyPrefix prefix = KeyPrefix.of(settings, "");
        return RedisClients.using(client).map(redis -> over(PrefixedConnection.of(redis, prefix), policy));
    }

    private static LockBackend over(RedisConnection redis, RedisPolicy policy) {
        try {
            return RedisLockBackend.over(redis, redis::close, policy);
        } catch (RuntimeException e) {
            redis.close();
            throw e;
        }
    }
}
