package io.coordkit.redis.lettuce;

import io.lettuce.core.cluster.StatefulRedisClusterConnectionImpl;
import io.lettuce.core.cluster.api.StatefulRedisClusterConnection;
import io.lettuce.core.cluster.models.partitions.ClusterPartitionParser;
import io.lettuce.core.cluster.models.partitions.Partitions;
import io.lettuce.core.cluster.models.partitions.RedisClusterNode;
import io.lettuce.core.cluster.models.partitions.RedisClusterNode.NodeFlag;
import java.util.List;
import java.util.Set;

/**
 * Enters promoted replicas into a client's view of its cluster. Lettuce's own refresh waits for the answers of all
 * nodes. If the old primary is silent, that takes the client's timeout, by default a minute, in which others get our
 * locks.
 */
final class ClusterPromotions {
    private ClusterPromotions() {}

    /** Asks each replica whether it has become a primary. Does not block. */
    static void find(StatefulRedisClusterConnection<String, String> cluster) {
        for (RedisClusterNode node : cluster.getPartitions()) {
            if (node.getRole().isReplica()) {
                var _ = cluster.getConnectionAsync(node.getNodeId())
                        .thenCompose(replica -> replica.async().clusterNodes())
                        .thenAccept(nodes -> ClusterPartitionParser.parse(nodes).stream()
                                .filter(own -> isPromoted(node, own))
                                .forEach(own -> enter(cluster, own)));
            }
        }
    }

    /** An old primary that is cut off also claims its slots, but with an earlier epoch. */
    private static boolean isPromoted(RedisClusterNode known, RedisClusterNode own) {
        return own.getNodeId().equals(known.getNodeId())
                && !own.hasNoSlots()
                && own.getConfigEpoch() > known.getConfigEpoch();
    }

    /** Synchronized, so that two promotions at once do not undo each other. */
    private static synchronized void enter(
            StatefulRedisClusterConnection<String, String> cluster, RedisClusterNode promoted) {
        Partitions view = cluster.getPartitions();
        view.reload(view.stream().map(node -> after(promoted, node)).toList());
        if (cluster instanceof StatefulRedisClusterConnectionImpl<String, String> routes) {
            routes.setPartitions(view); // it has cached the connection of each slot
        }
    }

    private static RedisClusterNode after(RedisClusterNode promoted, RedisClusterNode before) {
        RedisClusterNode node = new RedisClusterNode(before);
        if (node.getNodeId().equals(promoted.getNodeId())) {
            node.setFlags(Set.of(NodeFlag.UPSTREAM));
            node.setSlaveOf(null);
            node.setConfigEpoch(promoted.getConfigEpoch());
            node.setSlots(promoted.getSlots());
        } else {
            List<Integer> left = before.getSlots().stream()
                    .filter(slot -> !promoted.hasSlot(slot))
                    .toList();
            node.setSlots(left);
        }
        return node;
    }
}
