package io.coordkit.id.redis;

import io.coordkit.config.Settings;
import io.coordkit.id.RangeAllocator;
import io.coordkit.id.internal.IdStores;
import io.coordkit.id.sql.SqlRangeAllocator;
import io.coordkit.id.sql.SqlRangeOptions;
import io.coordkit.redis.RedisAccess;
import io.coordkit.redis.lettuce.LettuceRedis;
import io.coordkit.testkit.id.RangeAllocatorContract;
import io.coordkit.testkit.server.RedisServer;
import io.lettuce.core.RedisClient;
import java.util.Map;
import java.util.Properties;
import java.util.UUID;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;

/** Ranges through a Lettuce client of the caller, on a Redis that loses all data when it is killed. */
@Tag("platform")
class RedisLettuceRangeContractTest extends RangeAllocatorContract {
    private final RedisServer server = RedisServer.start();
    private final RangeAllocator floor =
            SqlRangeAllocator.connect(database(), new Properties(), SqlRangeOptions.DEFAULTS.withStep(50));
    private final RedisClient client = RedisClient.create(server.uri());
    private final RedisAccess redis = LettuceRedis.of(client);

    private static String database() {
        return "jdbc:h2:mem:" + UUID.randomUUID() + ";DB_CLOSE_DELAY=-1;WRITE_DELAY=0";
    }

    @Override
    protected RangeAllocator open() {
        return RedisIds.rangesOn(redis, floor, new RedisRangeOptions(10, 50));
    }

    @Override
    protected RangeAllocator openWith(String wrongPassword) {
        try (RedisServer strict = RedisServer.start()) {
            strict.command("CONFIG", "SET", "requirepass", "right");
            return IdStores.alone()
                    .ranges(
                            strict.uri().replace("redis://", "redis://default:" + wrongPassword + "@"),
                            new Settings("", Map.of("floor", database())));
        }
    }

    @Override
    protected void crash() {
        server.kill9();
        server.restart();
    }

    @AfterEach
    void stop() {
        redis.close();
        client.shutdown();
        server.close();
    }
}
