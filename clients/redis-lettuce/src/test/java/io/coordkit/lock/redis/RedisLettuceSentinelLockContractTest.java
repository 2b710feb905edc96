package io.coordkit.lock.redis;

/** Lettuce on a primary with sentinels. */
class RedisLettuceSentinelLockContractTest extends RedisSentinelContractTest {}
