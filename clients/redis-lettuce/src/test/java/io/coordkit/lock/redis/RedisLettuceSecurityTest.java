package io.coordkit.lock.redis;

import org.junit.jupiter.api.Tag;

/** Lettuce with TLS, users and passwords. */
@Tag("platform")
class RedisLettuceSecurityTest extends RedisSecurityTest {}
