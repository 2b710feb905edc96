package io.coordkit.lock.redis;

import io.coordkit.lock.redis.RedisFailoverCases.Application;
import io.coordkit.redis.internal.RedisAddress;
import org.junit.jupiter.api.Tag;

@Tag("extended")
class RedissonReplicaAcksTest extends ReplicaAcksCases {

    @Override
    Application application(RedisAddress address) {
        return RedissonFailoverTest.open(address);
    }
}
