package io.coordkit.lock.redis;

/** The same faults, with Lettuce in the processes. */
class RedisLettuceSentinelFaultTest extends RedisSentinelFaultTest {

    @Override
    protected String lockName() {
        return "lock-redis, Lettuce, sentinels";
    }
}
