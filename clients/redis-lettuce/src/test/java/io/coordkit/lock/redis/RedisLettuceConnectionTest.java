package io.coordkit.lock.redis;

/** Connections that locks open by URI through Lettuce. */
class RedisLettuceConnectionTest extends RedisConnectionTest {}
