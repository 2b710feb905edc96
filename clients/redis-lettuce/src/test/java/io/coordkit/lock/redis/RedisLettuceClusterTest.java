package io.coordkit.lock.redis;

/** Lettuce when nodes of a cluster fail and slots move. */
class RedisLettuceClusterTest extends RedisClusterTest {}
