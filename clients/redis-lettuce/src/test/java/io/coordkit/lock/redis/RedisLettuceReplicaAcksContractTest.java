package io.coordkit.lock.redis;

class RedisLettuceReplicaAcksContractTest extends RedisReplicaAcksContractTest {}
