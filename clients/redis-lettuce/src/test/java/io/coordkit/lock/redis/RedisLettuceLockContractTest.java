package io.coordkit.lock.redis;

import org.junit.jupiter.api.Tag;

/** Lettuce on one Redis server. */
@Tag("platform")
class RedisLettuceLockContractTest extends RedisLockContractTest {}
