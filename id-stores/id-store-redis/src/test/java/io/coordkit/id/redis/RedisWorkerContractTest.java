package io.coordkit.id.redis;

import io.coordkit.id.WorkerLeaseSource;
import io.coordkit.id.WorkerLeases;
import io.coordkit.redis.redisson.internal.RedissonConnection;
import io.coordkit.testkit.Patiently;
import io.coordkit.testkit.id.WorkerLeaseContract;
import io.coordkit.testkit.server.RedisServer;
import io.coordkit.testkit.server.Servers;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.redisson.api.RedissonClient;
import org.redisson.client.codec.StringCodec;

class RedisWorkerContractTest extends WorkerLeaseContract {
    private static RedissonClient redisson;

    @BeforeAll
    static void connect() throws InterruptedException {
        redisson = TestRedisson.connect(Servers.shared().redis().uri());
        // For one window after its start, every worker ID counts as used. The uptime has whole seconds.
        RedisUptime.await(redisson, 3);
    }

    @AfterAll
    static void disconnect() {
        redisson.shutdown();
    }

    @Override
    protected WorkerLeaseSource open() {
        return WorkerLeases.on(RedisWorkers.over(RedissonConnection.using(redisson), () -> {}));
    }

    @Override
    protected WorkerLeaseSource openWith(String wrongPassword) {
        try (RedisServer strict = StrictRedis.start()) {
            Patiently.open(() -> RedisIds.workers(StrictRedis.uri(strict, StrictRedis.PASSWORD)))
                    .close();
            return RedisIds.workers(StrictRedis.uri(strict, wrongPassword));
        }
    }

    @Override
    protected void forget(String tag, int worker) {
        redisson.getMap("ck:ids:{" + tag + "}:w", StringCodec.INSTANCE).fastRemove(Integer.toString(worker));
    }
}
