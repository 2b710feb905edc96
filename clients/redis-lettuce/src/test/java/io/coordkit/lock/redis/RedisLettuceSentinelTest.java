package io.coordkit.lock.redis;

/** Lettuce when the sentinels promote a replica. */
class RedisLettuceSentinelTest extends RedisSentinelTest {}
