package io.coordkit.lock.redis;

import org.junit.jupiter.api.Tag;

/** The same faults, with Lettuce in the processes. */
@Tag("platform")
class RedisLettuceSentinelFaultTest extends RedisSentinelFaultTest {

    @Override
    protected String lockName() {
        return "lock-redis, Lettuce, sentinels";
    }
}
