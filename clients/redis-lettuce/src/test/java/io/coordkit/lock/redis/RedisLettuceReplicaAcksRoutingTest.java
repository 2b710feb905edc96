package io.coordkit.lock.redis;

class RedisLettuceReplicaAcksRoutingTest extends RedisReplicaAcksRoutingTest {}
