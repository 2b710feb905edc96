package io.coordkit.lock.redis;

/** Lettuce and many threads. */
class RedisLettuceThreadsContractTest extends RedisThreadsContractTest {}
