package io.coordkit.lock.redis;

/** Hand-overs through Lettuce. */
class RedisLettuceHandOverTest extends RedisHandOverTest {}
