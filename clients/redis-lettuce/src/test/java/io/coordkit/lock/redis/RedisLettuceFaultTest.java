package io.coordkit.lock.redis;

import org.junit.jupiter.api.Tag;

/** The same faults, with Lettuce in the processes. */
@Tag("variant")
@Tag("platform")
class RedisLettuceFaultTest extends RedisFaultTest {

    @Override
    protected String lockName() {
        return "lock-redis, Lettuce";
    }
}
