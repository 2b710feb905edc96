package io.coordkit.id.redis;

import io.coordkit.config.Settings;
import io.coordkit.id.RangeAllocator;
import io.coordkit.id.internal.IdStores;
import io.coordkit.id.sql.SqlRangeAllocator;
import io.coordkit.id.sql.SqlRangeOptions;
import io.coordkit.testkit.Patiently;
import io.coordkit.testkit.id.RangeAllocatorContract;
import io.coordkit.testkit.server.RedisServer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.UUID;
import org.junit.jupiter.api.AfterEach;
import org.redisson.api.RedissonClient;

/** Uses a Redis that loses all data when it is killed, and small reservations that are used up often. */
class RedisRangeContractTest extends RangeAllocatorContract {
    private final RedisServer server = RedisServer.start();
    private final RangeAllocator floor = SqlRangeAllocator.connect(
            "jdbc:h2:mem:" + UUID.randomUUID() + ";DB_CLOSE_DELAY=-1;WRITE_DELAY=0",
            new Properties(),
            SqlRangeOptions.DEFAULTS.withStep(50));
    private final List<RedissonClient> clients = new ArrayList<>();

    @Override
    protected RangeAllocator open() {
        RedissonClient client = TestRedisson.connect(server.uri());
        clients.add(client);
        return RedisIds.ranges(client, floor, new RedisRangeOptions(10, 50));
    }

    @Override
    protected RangeAllocator openWith(String wrongPassword) {
        try (RedisServer strict = StrictRedis.start()) {
            Patiently.open(() -> open(strict, StrictRedis.PASSWORD)).close();
            return open(strict, wrongPassword);
        }
    }

    private static RangeAllocator open(RedisServer strict, String password) {
        String floor = "jdbc:h2:mem:" + UUID.randomUUID() + ";DB_CLOSE_DELAY=-1;WRITE_DELAY=0";
        return IdStores.alone().ranges(StrictRedis.uri(strict, password), new Settings("", Map.of("floor", floor)));
    }

    @Override
    protected void crash() {
        server.kill9();
        server.restart();
    }

    @AfterEach
    void stop() {
        clients.forEach(RedissonClient::shutdown);
        server.close();
    }
}
