package io.coordkit.lock.redis;

import org.junit.jupiter.api.Tag;

/** Lettuce in several processes. */
@Tag("variant")
@Tag("platform")
class RedisLettuceProcessesContractTest extends RedisProcessesContractTest {}
