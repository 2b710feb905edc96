package io.coordkit.redis.lettuce;

import io.lettuce.core.api.StatefulRedisConnection;
import io.lettuce.core.api.async.RedisScriptingAsyncCommands;
import io.lettuce.core.cluster.RedisClusterClient;
import io.lettuce.core.cluster.SlotHash;
import io.lettuce.core.cluster.api.StatefulRedisClusterConnection;
import io.lettuce.core.cluster.models.partitions.RedisClusterNode;
import io.lettuce.core.cluster.pubsub.StatefulRedisClusterPubSubConnection;
import io.lettuce.core.codec.StringCodec;
import io.lettuce.core.models.role.RedisInstance;
import io.lettuce.core.pubsub.StatefulRedisPubSubConnection;
import io.lettuce.core.resource.ClientResources;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;

/** Connections to the nodes of a cluster, as the client's view of the cluster names them. */
final class ClusterLink implements Link {
    private static final Duration AFTER_FAILURE = Duration.ofSeconds(2);
    private static final Duration WHILE_LISTENING = Duration.ofSeconds(10);

    private final RedisClusterClient client;
    private final LazyConnection<StatefulRedisClusterConnection<String, String>> calls;
    private final LazyConnection<StatefulRedisClusterPubSubConnection<String, String>> subscriptions;
    private final AtomicLong refreshedAt = new AtomicLong(System.nanoTime());

    ClusterLink(RedisClusterClient client) {
        this.client = client;
        this.calls = new LazyConnection<>(() -> client.connect(StringCodec.UTF8));
        this.subscriptions = new LazyConnection<>(() -> client.connectPubSub(StringCodec.UTF8));
    }

    @Override
    public CompletableFuture<? extends RedisScriptingAsyncCommands<String, String>> scripts() {
        return calls.get().thenApply(StatefulRedisClusterConnection::async);
    }

    @Override
    public CompletableFuture<List<StatefulRedisConnection<String, String>>> primaries() {
        return calls.get().thenCompose(connection -> {
            List<CompletableFuture<StatefulRedisConnection<String, String>>> all = new ArrayList<>();
            for (RedisClusterNode node : connection.getPartitions()) {
                if (node.getRole() == RedisInstance.Role.UPSTREAM
                        && !node.getSlots().isEmpty()) {
                    all.add(connection.getConnectionAsync(node.getNodeId()));
                }
            }
            return CompletableFuture.allOf(all.toArray(CompletableFuture<?>[]::new))
                    .orTimeout(LazyConnection.LIMIT.toNanos(), TimeUnit.NANOSECONDS)
                    .thenApply(done -> all.stream().map(CompletableFuture::join).toList());
        });
    }

    /** Returns the id of the primary that has the channel's slot, or an empty text if no node is known to have it. */
    @Override
    public String nodeOf(String channel) {
        RedisClusterNode node = client.getPartitions().getPartitionBySlot(SlotHash.getSlot(channel));
        return node == null ? "" : node.getNodeId();
    }

    @Override
    public CompletableFuture<StatefulRedisPubSubConnection<String, String>> subscriptionsAt(String node) {
        return subscriptions
                .get()
                .thenCompose(connection -> connection.getConnectionAsync(node))
                .orTimeout(LazyConnection.LIMIT.toNanos(), TimeUnit.NANOSECONDS);
    }

    /** Without this refresh, a client whose own refresh is switched off would continue to call a dead node. */
    @Override
    public void callFailed(Duration limit) {
        refreshUnlessWithin(AFTER_FAILURE);
    }

    /** Without this refresh, such a client would not notice that a slot has moved, because its calls are redirected. */
    @Override
    public void stillListens(Duration limit) {
        refreshUnlessWithin(WHILE_LISTENING);
    }

    /** Makes the client ask the cluster which node has which keys, unless this class has done so recently. */
    private void refreshUnlessWithin(Duration recently) {
        long last = refreshedAt.get();
        long now = System.nanoTime();
        if (now - last > recently.toNanos() && refreshedAt.compareAndSet(last, now)) {
            var unused = client.refreshPartitionsAsync();
        }
    }

    @Override
    public boolean isSingleServer() {
        return false;
    }

    @Override
    public boolean isCluster() {
        return true;
    }

    @Override
    public ClientResources resources() {
        return client.getResources();
    }

    @Override
    public void close() {
        calls.close();
        subscriptions.close();
    }
}
