package io.coordkit.lock.redis;

import org.junit.jupiter.api.Tag;

/** Hand-overs through Lettuce. */
@Tag("platform")
class RedisLettuceHandOverTest extends RedisHandOverTest {}
