package io.coordkit.redis.lettuce;

import io.coordkit.redis.internal.ConnectionOptions;
import io.coordkit.redis.internal.RedisAddress;
import io.coordkit.redis.internal.RedisClientProvider;
import io.coordkit.redis.internal.RedisConnection;
import java.util.Optional;

/**
 * Connects to Redis at a given URI, through the client library Lettuce. This class can be loaded even if Lettuce is not
 * on the class path.
 */
class LettuceProvider implements RedisClientProvider {

    /** The public class that {@link java.util.ServiceLoader} needs. Other packages cannot name it. */
    public static final class Service extends LettuceProvider {}

    @Override
    public String name() {
        return "lettuce";
    }

    @Override
    public boolean isAvailable() {
        try {
            Class.forName("io.lettuce.core.RedisClient", false, LettuceProvider.class.getClassLoader());
            return true;
        } catch (ClassNotFoundException e) {
            return false;
        }
    }

    @Override
    public RedisConnection open(RedisAddress address, ConnectionOptions options) {
        return LettuceOpener.open(address, options);
    }

    @Override
    public Optional<RedisConnection> using(Object client) {
        return isAvailable() ? LettuceOpener.using(client) : Optional.empty();
    }
}
