package io.coordkit.lock.zookeeper;

import io.coordkit.lock.LockOptions;
import java.time.Duration;
import org.junit.jupiter.api.Tag;

/** The contract with fair clients. */
@Tag("soak")
@Tag("platform")
class ZooKeeperFairContractTest extends ZooKeeperLockContractTest {
    @Override
    protected LockOptions options(Duration ttl) {
        return super.options(ttl).withFair(true);
    }
}
