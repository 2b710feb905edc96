package io.coordkit.lock.redis;

import org.junit.jupiter.api.Tag;

/** Lettuce with passwords that change. */
@Tag("platform")
class RedisLettucePasswordFileTest extends RedisPasswordFileTest {}
