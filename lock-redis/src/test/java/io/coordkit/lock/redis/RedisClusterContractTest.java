package io.coordkit.lock.redis;

import io.coordkit.lock.spi.LockBackend;
import io.coordkit.testkit.lock.BaseLine;
import io.coordkit.testkit.lock.LockBackendContract;
import io.coordkit.testkit.lock.OwnServers;
import io.coordkit.testkit.lock.OwnStore;
import io.coordkit.testkit.lock.RedisResidue;
import io.coordkit.testkit.server.RedisCluster;
import io.coordkit.testkit.server.Servers;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.extension.RegisterExtension;

/** The contract on a cluster. */
@Tag("topology")
class RedisClusterContractTest extends LockBackendContract {
    @RegisterExtension
    static final BaseLine BASE_LINE =
            RedisResidue.baseLine(() -> Servers.shared().redisCluster().masters(), RedisLockContractTest.KEYS);

    @Override
    protected LockBackend openBackend() {
        return RedisLockContractTest.open(Servers.shared().redisCluster().uri());
    }

    @Override
    protected boolean takesTurns() {
        return true;
    }

    @Override
    protected boolean queuesInOrder() {
        return true;
    }

    @Override
    protected boolean reclaimsLocks() {
        return true;
    }

    @Override
    protected void loseFromStore(String name) {
        RedisLockContractTest.lose(
                Servers.shared().redisCluster().masterOf(RedisKeys.of(name).lock()), name);
    }

    @Override
    protected Optional<OwnStore> startOwnStore() {
        return Optional.of(
                new OwnServers<>(List.of(RedisCluster.start()), RedisCluster::uri, RedisLockContractTest::open));
    }
}
