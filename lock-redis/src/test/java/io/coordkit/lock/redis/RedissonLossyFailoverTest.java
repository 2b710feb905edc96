package io.coordkit.lock.redis;

import io.coordkit.lock.redis.RedisFailoverCases.Application;
import io.coordkit.redis.internal.RedisAddress;
import org.junit.jupiter.api.Tag;

/** The application's client does not notice silent connections by itself. */
@Tag("extended")
class RedissonLossyFailoverTest extends RedisLossyFailoverCases {
    @Override
    Application application(RedisAddress address) {
        return RedissonFailoverTest.open(address, 0);
    }
}
