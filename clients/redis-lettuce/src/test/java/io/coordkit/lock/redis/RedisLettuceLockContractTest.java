package io.coordkit.lock.redis;

/** Lettuce on one Redis server. */
class RedisLettuceLockContractTest extends RedisLockContractTest {}
