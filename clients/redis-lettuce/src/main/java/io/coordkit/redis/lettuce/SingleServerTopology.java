package io.coordkit.redis.lettuce;

import io.coordkit.internal.logging.Throttle;
import io.lettuce.core.RedisClient;
import io.lettuce.core.RedisFuture;
import io.lettuce.core.api.StatefulRedisConnection;
import io.lettuce.core.api.async.RedisScriptingAsyncCommands;
import io.lettuce.core.codec.StringCodec;
import io.lettuce.core.pubsub.StatefulRedisPubSubConnection;
import io.lettuce.core.resource.ClientResources;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** Connections to one server, or to the primary that sentinels name. */
final class SingleServerTopology implements LettuceTopology {
    private static final Duration BETWEEN_CHECKS = Duration.ofSeconds(10);

    private final RedisClient client;
    private final @Nullable SentinelWatch sentinels;
    private final boolean singleServer;
    private final LazyConnection<StatefulRedisConnection<String, String>> calls;
    private final LazyConnection<StatefulRedisPubSubConnection<String, String>> subscriptions;
    private final Throttle checks = new Throttle(BETWEEN_CHECKS, System::nanoTime);

    /**
     * @param singleServer whether Redlock may use the server as a node
     * @param sentinels the sentinels in the client's URI; null if it has none
     */
    SingleServerTopology(RedisClient client, boolean singleServer, @Nullable SentinelWatch sentinels) {
        this.client = client;
        this.singleServer = singleServer;
        this.sentinels = sentinels;
        checks.tryPass(); // a new connection needs no check
        this.calls = toPrimary(client, sentinels);
        if (sentinels == null) {
            this.subscriptions = new LazyConnection<>(() -> client.connectPubSub(StringCodec.UTF8));
        } else {
            this.subscriptions = sentinels.toPrimary(uri -> client.connectPubSub(StringCodec.UTF8, uri));
        }
    }

    private static LazyConnection<StatefulRedisConnection<String, String>> toPrimary(
            RedisClient client, @Nullable SentinelWatch sentinels) {
        return sentinels == null
                ? new LazyConnection<>(() -> client.connect(StringCodec.UTF8))
                : sentinels.toPrimary(uri -> client.connect(StringCodec.UTF8, uri));
    }

    @Override
    public CompletableFuture<? extends RedisScriptingAsyncCommands<String, String>> scripts() {
        return calls.get().thenApply(StatefulRedisConnection::async);
    }

    @Override
    public CompletableFuture<List<StatefulRedisConnection<String, String>>> primaries() {
        return calls.get().thenApply(List::of);
    }

    @Override
    public String primaryOf(String key) {
        return "primary";
    }

    @Override
    public Separate connectTo(String primary) {
        LazyConnection<StatefulRedisConnection<String, String>> separate = toPrimary(client, sentinels);
        return new Separate(separate.get(), () -> {
            if (sentinels != null) {
                sentinels.forget(separate);
            }
            return separate.replace();
        });
    }

    @Override
    public String nodeOf(String channel) {
        return "connection " + subscriptions.replacements();
    }

    @Override
    public CompletableFuture<StatefulRedisPubSubConnection<String, String>> subscriptionsAt(String node) {
        return node.equals(nodeOf(""))
                ? subscriptions.get()
                : CompletableFuture.failedFuture(new IllegalStateException("the connection was replaced"));
    }

    @Override
    public void reachedReplica() {
        calls.replace();
        subscriptions.replace();
    }

    @Override
    public void callFailed(Duration limit) {
        calls.replaceIfSilent(SingleServerTopology::ping, limit);
        subscriptions.replaceIfSilent(SingleServerTopology::ping, limit);
    }

    /** Nothing else is sent on this connection, so only this check notices that the server is gone. */
    @Override
    public void stillListens(Duration limit) {
        if (checks.tryPass()) {
            subscriptions.replaceIfSilent(SingleServerTopology::ping, limit);
        }
    }

    private static RedisFuture<String> ping(StatefulRedisConnection<String, String> connection) {
        return connection.async().ping();
    }

    @Override
    public boolean isSingleServer() {
        return singleServer;
    }

    @Override
    public boolean isCluster() {
        return false;
    }

    @Override
    public ClientResources resources() {
        return client.getResources();
    }

    @Override
    public void close() {
        calls.close();
        subscriptions.close();
        if (sentinels != null) {
            sentinels.close();
        }
    }
}
