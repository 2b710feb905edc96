package io.coordkit.lock.redis;

/** Lettuce with TLS, users and passwords on a cluster. */
class RedisLettuceClusterSecurityTest extends RedisClusterSecurityTest {}
