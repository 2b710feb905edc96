package io.coordkit.lock.redis;

import io.coordkit.config.Settings;
import io.coordkit.lock.spi.LockBackend;
import io.coordkit.redis.internal.RedisAddress;
import io.coordkit.testkit.server.Servers;
import org.junit.jupiter.api.Tag;

/** The contract on a cluster, with {@code replica-acks=1}. */
@Tag("soak")
class RedisReplicaAcksContractTest extends RedisClusterContractTest {

    @Override
    protected LockBackend openBackend() {
        return RedisLockOpener.open(
                RedisAddress.parse(Servers.shared().redisCluster().uri()),
                Settings.NONE,
                RedisPolicy.of(RedisLockOptions.DEFAULTS, 1));
    }
}
