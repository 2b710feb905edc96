package io.coordkit.lock.redis;

import org.junit.jupiter.api.Tag;

/** Lettuce and many threads. */
@Tag("platform")
class RedisLettuceThreadsContractTest extends RedisThreadsContractTest {}
