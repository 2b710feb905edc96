package io.coordkit.testkit.lock;

import io.coordkit.lock.LockOptions;
import java.time.Duration;
import org.junit.jupiter.api.Tag;

/** The lock contract with fair clients. */
@Tag("slow")
@Tag("extended")
class FairMemoryContractTest extends MemoryLockContractTest {
    @Override
    protected LockOptions options(Duration ttl) {
        return super.options(ttl).withFair(true);
    }
}
