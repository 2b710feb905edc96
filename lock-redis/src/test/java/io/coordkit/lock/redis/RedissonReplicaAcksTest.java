package io.coordkit.lock.redis;

import io.coordkit.lock.redis.RedisFailoverCases.Application;
import io.coordkit.redis.internal.RedisAddress;

class RedissonReplicaAcksTest extends ReplicaAcksCases {

    @Override
    Application application(RedisAddress address) {
        return RedissonFailoverTest.open(address);
    }
}
