package io.coordkit.lock.redis;

/** Lettuce on a cluster. */
class RedisLettuceClusterLockContractTest extends RedisClusterContractTest {}
