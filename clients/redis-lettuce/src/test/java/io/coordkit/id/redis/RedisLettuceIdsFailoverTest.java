package io.coordkit.id.redis;

import org.junit.jupiter.api.Tag;

/** IDs through Lettuce after planned failovers. */
@Tag("platform")
class RedisLettuceIdsFailoverTest extends RedisIdsFailoverTest {}
