package io.coordkit.lock.redis;

import io.coordkit.lock.redis.RedisFailoverCases.Application;
import io.coordkit.redis.internal.RedisAddress;
import org.junit.jupiter.api.Tag;

/** The application's client has the default settings of Lettuce. */
@Tag("platform")
class RedisLettuceLossyFailoverTest extends RedisLossyFailoverCases {
    @Override
    Application application(RedisAddress address) {
        return RedisLettuceFailoverTest.open(address);
    }
}
