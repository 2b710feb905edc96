package io.coordkit.redis.internal;

import io.coordkit.ConfigurationException;
import java.util.Map;
import java.util.function.Consumer;

/**
 * Decides from a server's report whether the server is suitable, at the start and for {@code coordctl doctor}. Each
 * method throws a {@link ConfigurationException} if it is not, and passes lesser risks to {@code warnings}.
 */
public final class RedisSuitability {
    private RedisSuitability() {}

    /** Rejects a server that is older than 6.2, or that may evict locks although this is not allowed. */
    public static void requireForLocks(RedisInfo info, boolean evictionAllowed, Consumer<String> warnings) {
        if (info.field("redis_version").isEmpty()) {
            warnings.accept(
                    "This Redis user may not read INFO, so the server's version and maxmemory-policy are not checked."
                            + " Make sure that Redis is 6.2 or later with maxmemory-policy noeviction. Give the user +info, or a failover can give a lock two holders");
        } else {
            info.requireVersion("Redis");
            if (!info.isComplete()) {
                warnings.accept("Redis does not report its maxmemory-policy, as with ElastiCache Serverless. Unless the"
                        + " policy is noeviction, Redis may evict locks that are held when its memory is full");
            }
        }
        if (!info.mayEvict()) {
            return;
        }
        String danger = "Redis has " + info.memory() + ": when its memory is full, Redis may evict locks that are held."
                + " Set the policy to noeviction";
        if (!evictionAllowed) {
            throw new ConfigurationException(
                    danger + ", or set eviction-allowed=true if fencing tokens protect all writes");
        }
        warnings.accept(danger + ". Until then, only fencing tokens protect writes");
    }

    /** Rejects a server whose restarts and failovers cannot be seen. Needs all default sections of the report. */
    public static void requireHistoryForRanges(RedisInfo info) {
        if (!info.identifies("run_id") || !info.identifies("master_replid")) {
            throw new ConfigurationException("Redis does not report its run_id and master_replid, as with ElastiCache"
                    + " Serverless. A restart or failover would go unnoticed, and IDs could be issued twice. Set the"
                    + " sequence's store to the database or etcd that is its floor now. The IDs continue there");
        }
    }

    /** Rejects a server that may evict keys without a TTL. The counters of ID ranges are such keys. */
    public static void requireForRanges(RedisInfo info, Consumer<String> warnings) {
        if (info.mayEvictPermanentKeys()) {
            throw new ConfigurationException("Redis has " + info.memory()
                    + ". When its memory is full, it may evict the counter of a range, and ids could be issued"
                    + " twice. Set the policy to noeviction, or to one that begins with volatile");
        }
        if (info.field("maxmemory_policy").isEmpty()) {
            warnings.accept("Redis does not report its maxmemory-policy. Make sure that this policy does not begin with"
                    + " allkeys, because Redis could then evict the counters of id ranges");
        }
    }

    /**
     * Rejects a server that is too old, hides its restarts, is not independent, or may evict votes.
     *
     * @param nodeByRun the nodes that were checked before, by the ID of their process. This node is added
     */
    public static void requireForRedlock(
            String node, RedisInfo info, Map<String, String> nodeByRun, Consumer<String> warnings) {
        info.requireVersion("Redlock node " + node + ": Redis");
        if (!info.identifies("run_id")) {
            throw new ConfigurationException("Redlock node " + node + " reports no run_id, as with ElastiCache"
                    + " Serverless. Redlock needs it to tell its nodes apart, and to notice that one has lost its votes."
                    + " Use single Redis servers as nodes, or use lock-redis");
        }
        String role = info.field("role");
        if (!role.equals("master")) {
            throw new ConfigurationException(
                    "Redlock node " + node + " must be independent, but its role is '" + role + "'");
        }
        if (info.field("connected_slaves").matches("[1-9].*")) {
            warnings.accept("Redlock node " + node
                    + " has replicas. A replica that becomes the primary may lack votes. Remove the"
                    + " replicas, and do not let sentinels manage this server");
        }
        String known = nodeByRun.putIfAbsent(info.field("run_id"), node);
        if (known != null && !known.equals(node)) {
            throw new ConfigurationException("Redlock nodes " + known + " and " + node
                    + " are the same server, which would vote twice. Name each server once");
        }
        if (info.mayEvict()) {
            throw new ConfigurationException("Redlock node " + node + " has " + info.memory()
                    + ", so it may evict votes when its memory is full. Set the policy to noeviction");
        }
    }
}
