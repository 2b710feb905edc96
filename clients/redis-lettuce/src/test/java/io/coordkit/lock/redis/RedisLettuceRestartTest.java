package io.coordkit.lock.redis;

import org.junit.jupiter.api.Tag;

/** Lettuce when Redis restarts. */
@Tag("platform")
class RedisLettuceRestartTest extends RedisRestartTest {}
