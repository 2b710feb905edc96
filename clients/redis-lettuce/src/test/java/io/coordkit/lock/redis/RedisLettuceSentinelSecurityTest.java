package io.coordkit.lock.redis;

import org.junit.jupiter.api.Tag;

/** Lettuce with TLS, users and passwords for sentinels. */
@Tag("platform")
class RedisLettuceSentinelSecurityTest extends RedisSentinelSecurityTest {}
