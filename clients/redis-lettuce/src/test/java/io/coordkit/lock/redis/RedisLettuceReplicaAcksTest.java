package io.coordkit.lock.redis;

import io.coordkit.lock.redis.RedisFailoverCases.Application;
import io.coordkit.redis.internal.RedisAddress;

class RedisLettuceReplicaAcksTest extends ReplicaAcksCases {

    @Override
    Application application(RedisAddress address) {
        return RedisLettuceFailoverTest.open(address);
    }
}
