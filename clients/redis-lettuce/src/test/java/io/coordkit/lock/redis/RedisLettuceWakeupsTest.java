package io.coordkit.lock.redis;

import org.junit.jupiter.api.Tag;

/** Wake-ups through Lettuce. */
@Tag("platform")
class RedisLettuceWakeupsTest extends RedisWakeupsTest {}
