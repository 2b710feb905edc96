package io.coordkit.lock.redis;

import io.coordkit.lock.spi.LockBackend;
import io.coordkit.redis.internal.RedisConnection;
import io.coordkit.redis.lettuce.LettuceRedis;
import io.coordkit.testkit.lock.BaseLine;
import io.coordkit.testkit.lock.LockCrowdContract;
import io.coordkit.testkit.lock.RedisResidue;
import io.coordkit.testkit.server.Servers;
import io.lettuce.core.RedisClient;
import io.lettuce.core.RedisURI;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.extension.RegisterExtension;

/** A thousand waiters through one Lettuce client. */
@Tag("platform")
class RedisLettuceCrowdContractTest extends LockCrowdContract {
    @RegisterExtension
    static final BaseLine BASE_LINE =
            RedisResidue.baseLine(() -> List.of(Servers.shared().redis()), RedisLockContractTest.KEYS);

    private static RedisClient client;
    private static RedisConnection redis;

    @BeforeAll
    static void start() {
        RedisURI uri = RedisURI.create(Servers.shared().redis().uri());
        uri.setClientName(RedisResidue.TESTS_OWN);
        client = RedisClient.create(uri);
        redis = RedisConnection.of(LettuceRedis.of(client));
    }

    @AfterAll
    static void stop() {
        redis.close();
        client.shutdown();
    }

    @Override
    protected LockBackend openBackend() {
        return RedisLockBackend.over(redis, () -> {}, RedisLockContractTest.withoutWatch(0));
    }

    @Override
    protected long commandsServed() {
        return RedisResidue.commands(List.of(Servers.shared().redis()));
    }
}
