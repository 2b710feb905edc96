package io.coordkit.id.redis;

import io.coordkit.config.Settings;
import io.coordkit.id.WorkerLeaseSource;
import io.coordkit.id.internal.IdStores;
import io.coordkit.redis.RedisAccess;
import io.coordkit.redis.lettuce.LettuceRedis;
import io.coordkit.testkit.Patiently;
import io.coordkit.testkit.id.WorkerLeaseContract;
import io.coordkit.testkit.server.RedisServer;
import io.coordkit.testkit.server.Servers;
import io.lettuce.core.RedisClient;
import java.time.Duration;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;

/** Worker IDs through a Lettuce client of the caller. */
@Tag("platform")
class RedisLettuceWorkerContractTest extends WorkerLeaseContract {
    private static final RedisServer SERVER = Servers.shared().redis();

    private static RedisClient client;
    private static RedisAccess redis;

    @BeforeAll
    static void connect() {
        client = RedisClient.create(SERVER.uri());
        redis = LettuceRedis.of(client);
        // For one window after its start, every worker ID counts as used. The uptime has whole seconds.
        Patiently.await(
                "an uptime of 3 s",
                Duration.ofSeconds(20),
                () -> Integer.parseInt(SERVER.info("uptime_in_seconds")) >= 3);
    }

    @AfterAll
    static void disconnect() {
        redis.close();
        client.shutdown();
    }

    @Override
    protected WorkerLeaseSource open() {
        return RedisIds.workersOn(redis);
    }

    @Override
    protected WorkerLeaseSource openWith(String wrongPassword) {
        try (RedisServer strict = RedisServer.start()) {
            strict.command("CONFIG", "SET", "requirepass", "right");
            String uri = strict.uri().replace("redis://", "redis://default:" + wrongPassword + "@");
            return IdStores.alone().workers(uri, Settings.NONE);
        }
    }

    @Override
    protected void forget(String tag, int worker) {
        SERVER.command("HDEL", "ck:ids:{" + tag + "}:w", Integer.toString(worker));
    }
}
