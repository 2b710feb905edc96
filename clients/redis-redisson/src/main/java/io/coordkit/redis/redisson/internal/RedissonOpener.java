package io.coordkit.redis.redisson.internal;

import io.coordkit.BackendUnreachableException;
import io.coordkit.config.internal.Credentials;
import io.coordkit.redis.internal.ConnectionOptions;
import io.coordkit.redis.internal.ConnectionOptions.Limits;
import io.coordkit.redis.internal.RedisAddress;
import io.coordkit.redis.internal.RedisConnection;
import io.coordkit.redis.internal.RedisFailure;
import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.redisson.api.RedissonClient;
import org.redisson.client.RedisException;
import org.redisson.client.codec.StringCodec;
import org.redisson.config.BaseConfig;
import org.redisson.config.BaseMasterSlaveServersConfig;
import org.redisson.config.Config;
import org.redisson.config.DelayStrategy;
import org.redisson.config.EqualJitterDelay;
import org.redisson.config.ReadMode;
import org.redisson.config.SubscriptionMode;

/** Opens Redisson clients that have few threads and connections and never use replicas. */
final class RedissonOpener {
    private static final int IDLE_CONNECTIONS = 2;
    private static final int CHANNELS_PER_CONNECTION = 256;
    private static final Duration BETWEEN_SENTINEL_SCANS = Duration.ofMillis(500);
    /** Well within the grace period, in which holders must find the new primary. Redisson's default is 5 s. */
    private static final Duration BETWEEN_CLUSTER_SCANS = Duration.ofSeconds(1);

    private static final DelayStrategy RECONNECT_DELAY =
            new EqualJitterDelay(Duration.ofMillis(100), Duration.ofSeconds(1));

    private RedissonOpener() {}

    static RedisConnection open(RedisAddress address, ConnectionOptions options) {
        try {
            RedissonClient redisson = OwnRedisson.create(
                    config(address, options), options.limits().threads(), address.uris());
            return RedissonConnection.owning(redisson);
        } catch (RedisException e) {
            boolean unexplained = address.topology() == RedisAddress.Topology.SENTINEL && e.getCause() == null;
            String reason = RedissonFailure.reason(e);
            throw new BackendUnreachableException(
                    unexplained ? reasonOfSentinels(address, options).orElse(reason) : reason, e);
        }
    }

    private static Config config(RedisAddress address, ConnectionOptions options) {
        Limits limits = options.limits();
        Config config = config(limits);
        String[] uris = address.uris().toArray(String[]::new);
        switch (address.topology()) {
            case STANDALONE ->
                common(config.useSingleServer(), limits)
                        .setAddress(uris[0])
                        .setDatabase(address.database())
                        .setConnectionMinimumIdleSize(IDLE_CONNECTIONS)
                        .setConnectionPoolSize(limits.connections())
                        .setSubscriptionConnectionMinimumIdleSize(0)
                        .setSubscriptionConnectionPoolSize(1);
            case CLUSTER ->
                masters(config.useClusterServers(), limits)
                        .setScanInterval((int) BETWEEN_CLUSTER_SCANS.toMillis())
                        .addNodeAddress(uris);
            case SENTINEL ->
                masters(config.useSentinelServers(), limits)
                        .setCheckSentinelsList(false) // one sentinel is enough to find the others
                        .setScanInterval((int) BETWEEN_SENTINEL_SCANS.toMillis())
                        .addSentinelAddress(uris)
                        .setMasterName(address.masterName())
                        .setDatabase(address.database());
        }
        RedissonVersion.setTls(config, options.tls());
        RedissonLogins.apply(config, address.login(), options.sentinelLogin());
        return config;
    }

    private static Config config(Limits limits) {
        Config config = new Config();
        config.setCodec(StringCodec.INSTANCE).setThreads(limits.threads());
        return config;
    }

    /**
     * Makes the client read and subscribe only at primaries. The data of a replica may be old. Also, a primary that
     * publishes a message counts only the listeners that are connected to it.
     */
    private static <T extends BaseMasterSlaveServersConfig<T>> T masters(T servers, Limits limits) {
        return common(servers, limits)
                .setReadMode(ReadMode.MASTER)
                .setSubscriptionMode(SubscriptionMode.MASTER)
                .setMasterConnectionMinimumIdleSize(IDLE_CONNECTIONS)
                .setMasterConnectionPoolSize(limits.connections())
                .setSubscriptionConnectionMinimumIdleSize(0)
                .setSubscriptionConnectionPoolSize(1);
    }

    private static <T extends BaseConfig<T>> T common(T servers, Limits limits) {
        return servers.setConnectTimeout((int) limits.connectTimeout().toMillis())
                .setTimeout((int) limits.callTimeout().toMillis())
                .setSubscriptionsPerConnection(CHANNELS_PER_CONNECTION)
                .setReconnectionDelay(RECONNECT_DELAY)
                .setRetryAttempts(limits.repeats() ? 1 : 0);
    }

    /**
     * Finds out why sentinels refuse a connection, because Redisson writes the reason only to the log. Tries each
     * sentinel like a single server, and stops at the first one that does not answer.
     */
    private static Optional<String> reasonOfSentinels(RedisAddress address, ConnectionOptions options) {
        Set<String> reasons = new LinkedHashSet<>();
        for (String uri : address.uris()) {
            Config config = config(options.limits());
            common(config.useSingleServer(), options.limits())
                    .setAddress(uri)
                    .setConnectionMinimumIdleSize(1)
                    .setConnectionPoolSize(1)
                    .setSubscriptionConnectionMinimumIdleSize(0);
            RedissonVersion.setTls(config, options.tls());
            RedissonLogins.apply(config, options.sentinelLogin(), Credentials.NONE);
            try {
                OwnRedisson.close(OwnRedisson.create(config, options.limits().threads(), List.of(uri)));
            } catch (RedisException e) {
                reasons.add(RedissonFailure.reason(e));
            }
            if (reasons.contains(RedisFailure.SILENCE)) {
                break;
            }
        }
        return reasons.isEmpty() ? Optional.empty() : Optional.of("its sentinels: " + String.join("; ", reasons));
    }
}
