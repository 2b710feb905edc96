package io.coordkit.lock.redis;

import org.junit.jupiter.api.Tag;

/** Lettuce when nodes of a cluster fail and slots move. */
@Tag("platform")
class RedisLettuceClusterTest extends RedisClusterTest {}
