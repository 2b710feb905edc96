package io.coordkit.id.redis;

import org.redisson.Redisson;
import org.redisson.api.RedissonClient;
import org.redisson.client.codec.StringCodec;
import org.redisson.config.Config;

/** A Redisson client as a program may have it, with few connections. */
final class TestRedisson {
    private TestRedisson() {}

    static RedissonClient connect(String uri) {
        Config config = new Config();
        config.setCodec(StringCodec.INSTANCE).setThreads(2).setNettyThreads(2);
        config.useSingleServer()
                .setAddress(uri)
                .setConnectionMinimumIdleSize(1)
                .setConnectionPoolSize(4)
                .setSubscriptionConnectionMinimumIdleSize(0)
                .setTimeout(10_000)
                .setRetryAttempts(1);
        return Redisson.create(config);
    }
}
