package io.coordkit.id.redis;

import org.junit.jupiter.api.Tag;

/** IDs through Lettuce with TLS and a password that changes. */
@Tag("platform")
class RedisLettuceIdsSecurityTest extends RedisIdsSecurityTest {}
