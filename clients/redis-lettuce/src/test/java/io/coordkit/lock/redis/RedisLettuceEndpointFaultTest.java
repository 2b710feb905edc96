package io.coordkit.lock.redis;

import org.junit.jupiter.api.Tag;

/** The same fault, with Lettuce in the processes. */
@Tag("platform")
class RedisLettuceEndpointFaultTest extends RedisEndpointFaultTest {

    @Override
    protected String lockName() {
        return "lock-redis, Lettuce";
    }
}
