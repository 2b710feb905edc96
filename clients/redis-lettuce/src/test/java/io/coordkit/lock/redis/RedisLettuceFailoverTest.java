package io.coordkit.lock.redis;

import io.coordkit.redis.internal.RedisAddress;
import io.coordkit.redis.lettuce.LettuceRedis;
import io.lettuce.core.AbstractRedisClient;
import io.lettuce.core.RedisClient;
import io.lettuce.core.cluster.RedisClusterClient;
import org.junit.jupiter.api.Tag;

/** The application's client has the default settings of Lettuce. */
@Tag("platform")
class RedisLettuceFailoverTest extends RedisFailoverCases {

    @Override
    Application application(RedisAddress address) {
        return open(address);
    }

    static Application open(RedisAddress address) {
        AbstractRedisClient client = switch (address.topology()) {
            case STANDALONE -> RedisClient.create(address.uris().get(0));
            case CLUSTER -> RedisClusterClient.create(address.uris().get(0));
            case SENTINEL ->
                RedisClient.create(
                        "redis-sentinel://" + String.join(",", address.nodes()) + "#" + address.masterName());
        };
        return new Application(LettuceRedis.of(client), client::shutdown);
    }
}
