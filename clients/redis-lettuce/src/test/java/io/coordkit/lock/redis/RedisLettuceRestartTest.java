package io.coordkit.lock.redis;

/** Lettuce when Redis restarts. */
class RedisLettuceRestartTest extends RedisRestartTest {}
