package io.coordkit.redis.redisson.internal;

import io.coordkit.redis.internal.ConnectionOptions;
import io.coordkit.redis.internal.RedisAddress;
import io.coordkit.redis.internal.RedisClientProvider;
import io.coordkit.redis.internal.RedisConnection;
import java.util.Optional;
import org.redisson.api.RedissonClient;

/** Opens connections through Redisson. This class can be loaded without Redisson. */
public final class RedissonProvider implements RedisClientProvider {

    /** Called by {@link java.util.ServiceLoader}. */
    public RedissonProvider() {}

    @Override
    public String name() {
        return "redisson";
    }

    @Override
    public boolean isAvailable() {
        try {
            Class.forName("org.redisson.api.RedissonClient", false, RedissonProvider.class.getClassLoader());
            return true;
        } catch (ClassNotFoundException e) {
            return false;
        }
    }

    @Override
    public RedisConnection open(RedisAddress address, ConnectionOptions options) {
        RedissonVersion.requireSupported();
        return RedissonOpener.open(address, options);
    }

    @Override
    public Optional<RedisConnection> using(Object client) {
        return isAvailable() && client instanceof RedissonClient redisson
                ? Optional.of(RedissonConnection.using(redisson))
                : Optional.empty();
    }
}
