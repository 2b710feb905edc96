package io.coordkit.lock.redis;

import org.junit.jupiter.api.Tag;

/** Connections that locks open by URI through Lettuce. */
@Tag("platform")
class RedisLettuceConnectionTest extends RedisConnectionTest {}
