package io.coordkit.lock.redis;

import org.junit.jupiter.api.Tag;

/** Lettuce on a primary with sentinels. */
@Tag("platform")
class RedisLettuceSentinelLockContractTest extends RedisSentinelContractTest {}
