package io.coordkit.lock.redis;

import org.junit.jupiter.api.Tag;

@Tag("platform")
class RedisLettuceReplicaAcksRoutingTest extends RedisReplicaAcksRoutingTest {}
