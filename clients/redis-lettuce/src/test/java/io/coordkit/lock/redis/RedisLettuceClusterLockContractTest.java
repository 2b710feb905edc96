package io.coordkit.lock.redis;

import org.junit.jupiter.api.Tag;

/** Lettuce on a cluster. */
@Tag("platform")
class RedisLettuceClusterLockContractTest extends RedisClusterContractTest {}
