package io.coordkit.lock.redis;

import io.coordkit.config.Settings;
import io.coordkit.config.internal.KeyPrefix;
import io.coordkit.config.internal.StoreSetting;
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
        boolean readOnly = context().isReadOnly();
        int replicaAcks = StoreSetting.REPLICA_ACKS.get(settings);
        return RedisLockOpener.open(
                RedisAddress.of(uri),
                settings,
                StoreSetting.EVICTION_ALLOWED.get(settings) || readOnly,
                readOnly ? 0 : replicaAcks);
    }

    @Override
    public Optional<LockBackend> using(Object client, Settings settings) {
        boolean evictionAllowed = StoreSetting.EVICTION_ALLOWED.get(settings);
        int replicaAcks = StoreSetting.REPLICA_ACKS.get(settings);
        KeyPrefix prefix = KeyPrefix.of(settings, "");
        return RedisClients.using(client)
                .map(redis -> over(PrefixedConnection.of(redis, prefix), evictionAllowed, replicaAcks));
    }

    private static LockBackend over(RedisConnection redis, boolean evictionAllowed, int replicaAcks) {
        try {
            return RedisLockBackend.over(redis, redis::close, evictionAllowed, replicaAcks);
        } catch (RuntimeException e) {
            redis.close();
            throw e;
        }
    }
}
