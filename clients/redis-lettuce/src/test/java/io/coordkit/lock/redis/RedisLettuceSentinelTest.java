package io.coordkit.lock.redis;

import org.junit.jupiter.api.Tag;

/** Lettuce when the sentinels promote a replica. */
@Tag("platform")
class RedisLettuceSentinelTest extends RedisSentinelTest {}
