package io.coordkit.lock.redis;

import io.coordkit.redis.internal.RedisAddress;
import io.coordkit.redis.redisson.internal.RedissonConnection;
import org.junit.jupiter.api.Tag;
import org.redisson.Redisson;
import org.redisson.api.RedissonClient;
import org.redisson.config.BaseConfig;
import org.redisson.config.Config;
import org.redisson.config.SubscriptionMode;

/** The application's client has the settings that the page about production asks for. */
@Tag("extended")
class RedissonFailoverTest extends RedisFailoverCases {
    private static final int PING_MILLIS = 3_000;

    @Override
    Application application(RedisAddress address) {
        return open(address);
    }

    static Application open(RedisAddress address) {
        return open(address, PING_MILLIS);
    }

    static Application open(RedisAddress address, int pingMillis) {
        Config config = new Config().setThreads(2).setNettyThreads(2);
        String[] uris = address.uris().toArray(String[]::new);
        BaseConfig<?> servers = switch (address.topology()) {
            case STANDALONE -> config.useSingleServer().setAddress(uris[0]);
            case CLUSTER ->
                config.useClusterServers().addNodeAddress(uris).setSubscriptionMode(SubscriptionMode.MASTER);
            case SENTINEL ->
                config.useSentinelServers()
                        .addSentinelAddress(uris)
                        .setMasterName(address.masterName())
                        .setSubscriptionMode(SubscriptionMode.MASTER);
        };
        servers.setPingConnectionInterval(pingMillis);
        RedissonClient redisson = Redisson.create(config);
        return new Application(RedissonConnection.using(redisson), redisson::shutdown);
    }
}
