package io.coordkit.lock.redis;

/** Lettuce with TLS, users and passwords. */
class RedisLettuceSecurityTest extends RedisSecurityTest {}
