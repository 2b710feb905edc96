package io.coordkit.lock.redis;

/** Lettuce with TLS, users and passwords for sentinels. */
class RedisLettuceSentinelSecurityTest extends RedisSentinelSecurityTest {}
