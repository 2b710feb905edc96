package io.coordkit.redis.lettuce;

import io.coordkit.BackendUnreachableException;
import io.coordkit.internal.concurrent.SharedTimer;
import io.coordkit.internal.logging.Throttle;
import io.lettuce.core.api.StatefulRedisConnection;
import io.lettuce.core.api.async.RedisScriptingAsyncCommands;
import io.lettuce.core.cluster.RedisClusterClient;
import io.lettuce.core.cluster.SlotHash;
import io.lettuce.core.cluster.api.StatefulRedisClusterConnection;
import io.lettuce.core.cluster.models.partitions.Partitions;
import io.lettuce.core.cluster.models.partitions.RedisClusterNode;
import io.lettuce.core.cluster.pubsub.StatefulRedisClusterPubSubConnection;
import io.lettuce.core.codec.StringCodec;
import io.lettuce.core.models.role.RedisInstance;
import io.lettuce.core.pubsub.StatefulRedisPubSubConnection;
import io.lettuce.core.resource.ClientResources;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;

/** Connections to the nodes of a cluster, as the client's view of the cluster names them. */
final class ClusterTopology implements LettuceTopology {
    private static final Duration AFTER_FAILURE = Duration.ofSeconds(1);
    private static final Duration WHILE_LISTENING = Duration.ofSeconds(10);

    private final RedisClusterClient client;
    private final LazyConnection<StatefulRedisClusterConnection<String, String>> calls;
    private final LazyConnection<StatefulRedisClusterPubSubConnection<String, String>> subscriptions;
    private final ClusterProbe callsProbe;
    private final ClusterProbe subscriptionsProbe;
    /** The IDs of the nodes to which a connection for subscriptions was opened. */
    private final Set<String> subscribedAt = ConcurrentHashMap.newKeySet();

    private final Throttle checks = new Throttle(AFTER_FAILURE, System::nanoTime);
    private volatile CompletableFuture<Void> refresh = CompletableFuture.completedFuture(null);

    ClusterTopology(RedisClusterClient client) {
        this.client = client;
        this.calls = new LazyConnection<>(() -> client.connect(StringCodec.UTF8));
        this.subscriptions = new LazyConnection<>(() -> client.connectPubSub(StringCodec.UTF8));
        this.callsProbe = new ClusterProbe(client);
        this.subscriptionsProbe = new ClusterProbe(client);
        checks.tryPass(); // the client has just asked the cluster
    }

    @Override
    public CompletableFuture<? extends RedisScriptingAsyncCommands<String, String>> scripts() {
        return calls.get().thenApply(StatefulRedisClusterConnection::async);
    }

    @Override
    public CompletableFuture<List<StatefulRedisConnection<String, String>>> primaries() {
        return calls.get().thenCompose(connection -> {
            List<CompletableFuture<StatefulRedisConnection<String, String>>> all = primariesOf(
                            connection.getPartitions())
                    .sorted(Comparator.comparing(RedisClusterNode::getNodeId)) // a scan needs the same order each time
                    .map(node -> connection.getConnectionAsync(node.getNodeId()))
                    .toList();
            return SharedTimer.failAfter(
                            LazyConnection.LIMIT, CompletableFuture.allOf(all.toArray(CompletableFuture<?>[]::new)))
                    .thenApply(done -> all.stream().map(CompletableFuture::join).toList());
        });
    }

    private static Stream<RedisClusterNode> primariesOf(Partitions cluster) {
        return cluster.stream()
                .filter(node -> node.getRole() == RedisInstance.Role.UPSTREAM
                        && !node.getSlots().isEmpty());
    }

    @Override
    public String primaryOf(String key) {
        RedisClusterNode node = client.getPartitions().getPartitionBySlot(SlotHash.getSlot(key));
        if (node == null) {
            callFailed(LettuceConnection.CALL_TIMEOUT);
            throw new BackendUnreachableException("no primary is known for the slot of the key", null);
        }
        return node.getUri().getHost() + ":" + node.getUri().getPort();
    }

    /** Each primary gets a cluster connection of its own, because Lettuce closes those to its nodes only together. */
    @Override
    public Separate connectTo(String primary) {
        int colon = primary.lastIndexOf(':');
        LazyConnection<StatefulRedisClusterConnection<String, String>> separate =
                new LazyConnection<>(() -> client.connect(StringCodec.UTF8));
        CompletableFuture<StatefulRedisConnection<String, String>> connected = separate.get()
                .thenCompose(cluster -> cluster.getConnectionAsync(
                        primary.substring(0, colon), Integer.parseInt(primary.substring(colon + 1))));
        return new Separate(SharedTimer.failAfter(LazyConnection.LIMIT, connected), separate::replace);
    }

    /**
     * Returns the number of the connection and the ID of the primary that has the channel's slot. Returns an empty text
     * if no node is known to have the slot.
     */
    @Override
    public String nodeOf(String channel) {
        RedisClusterNode node = client.getPartitions().getPartitionBySlot(SlotHash.getSlot(channel));
        return node == null ? "" : connectionNumber() + node.getNodeId();
    }

    private String connectionNumber() {
        return subscriptions.replacements() + " ";
    }

    @Override
    public CompletableFuture<StatefulRedisPubSubConnection<String, String>> subscriptionsAt(String node) {
        String number = connectionNumber();
        if (!node.startsWith(number)) {
            return CompletableFuture.failedFuture(
                    new IllegalStateException("the slot has no node, or the connection was replaced"));
        }
        String id = node.substring(number.length());
        subscribedAt.add(id);
        return SharedTimer.failAfter(
                LazyConnection.LIMIT, subscriptions.get().thenCompose(connection -> connection.getConnectionAsync(id)));
    }

    /** Without this check, a client whose own refresh is switched off would continue to call a dead node. */
    @Override
    public void callFailed(Duration limit) {
        checkUnlessWithin(AFTER_FAILURE, limit);
    }

    /** Does nothing, because a replica in a cluster redirects calls to its primary. */
    @Override
    public void reachedReplica() {}

    /** Without this check, such a client would not notice that a slot has moved, because its calls are redirected. */
    @Override
    public void stillListens(Duration limit) {
        checkUnlessWithin(WHILE_LISTENING, limit);
    }

    /** Makes the client ask the cluster which node has which keys, and replaces connections that have gone silent. */
    private void checkUnlessWithin(Duration recently, Duration limit) {
        if (!checks.tryPassAfter(recently)) {
            return;
        }
        if (refresh.isDone()) {
            refresh = client.refreshPartitionsAsync().toCompletableFuture();
        } else {
            var _ = calls.get().thenAccept(ClusterPromotions::find);
        }
        calls.replaceIf(cluster -> callsProbe.findsSilence(
                primariesOf(cluster.getPartitions()), node -> ClusterProbe.ping(cluster, node), limit));
        subscriptions.replaceIf(cluster -> subscriptionsProbe.findsSilence(
                primariesOf(cluster.getPartitions()).filter(node -> subscribedAt.contains(node.getNodeId())),
                node -> cluster.getConnectionAsync(node.getNodeId())
                        .thenCompose(connection -> connection.async().ping()),
                limit));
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
        callsProbe.close();
        subscriptionsProbe.close();
    }
}
