package io.coordkit.lock.redis;

import org.junit.jupiter.api.Tag;

/** Lettuce with TLS, users and passwords on a cluster. */
@Tag("platform")
class RedisLettuceClusterSecurityTest extends RedisClusterSecurityTest {}
