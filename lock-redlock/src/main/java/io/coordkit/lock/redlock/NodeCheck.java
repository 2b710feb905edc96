package io.coordkit.lock.redlock;

import io.coordkit.BackendUnreachableException;
import io.coordkit.ConfigurationException;
import io.coordkit.redis.internal.RedisConnection;
import io.coordkit.redis.internal.RedisFailure;
import io.coordkit.redis.internal.RedisInfo;
import io.coordkit.redis.internal.RedisScript;
import io.coordkit.redis.internal.RedisSuitability;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Checks whether a Redis server is suitable as a node of Redlock, that is, as one of the servers that vote for locks.
 * Thread-safe.
 */
final class NodeCheck {
    private static final Logger log = LoggerFactory.getLogger(NodeCheck.class);
    private static final int OF_FITNESS = 3;

    private final RedisScript inspect;
    private final List<String> rules;
    private final Duration limit;
    private final Map<String, String> nodeByRun = new ConcurrentHashMap<>();

    NodeCheck(RedisScript inspect, List<String> rules, Duration limit) {
        this.inspect = inspect;
        this.rules = rules;
        this.limit = limit;
    }

    /**
     * Checks the server and blocks until it has answered. A server that may have lost votes must not vote for a while.
     * This waiting time begins at the first check.
     *
     * @throws ConfigurationException if the server is unsuitable. The message says what to change
     * @throws BackendUnreachableException if the server does not answer
     */
    void require(String node, RedisConnection redis) {
        if (!redis.isSingleServer()) {
            throw new ConfigurationException("Redlock node " + node + " must be a single server without failover. A"
                    + " replica that becomes the primary may lack votes of the old primary");
        }
        List<Object> report;
        try {
            report = inspect.run(redis, List.of(RedlockKeys.MARKER), rules)
                    .toCompletableFuture()
                    .orTimeout(limit.toNanos(), TimeUnit.NANOSECONDS)
                    .join();
        } catch (CompletionException e) {
            throw new BackendUnreachableException(RedisFailure.reason(e), e.getCause());
        }
        if (report.size() == 1) {
            throw new ConfigurationException("Redlock node " + node + " refuses INFO inside scripts (" + report.get(0)
                    + "). The scripts need it to detect a restart of the node. Give this user the right +info. Redis"
                    + " Cloud and Redis Software never allow INFO inside scripts, so they cannot be nodes: use"
                    + " lock-redis");
        }
        RedisSuitability.requireForRedlock(
                node,
                RedisInfo.parse(
                        String.valueOf(report.get(0)), String.valueOf(report.get(1)), String.valueOf(report.get(2))),
                nodeByRun,
                log::warn);
        if (report.size() > OF_FITNESS) {
            List<Object> refused = report.subList(OF_FITNESS, report.size());
            String refusal = NodeAnswer.refusal(refused);
            if (NodeAnswer.code(refused) != 3) {
                throw new ConfigurationException("Redlock node " + node + " refuses this client: " + refusal
                        + ", but this client has " + rules.get(1) + " nodes and a max TTL of "
                        + Duration.ofMillis(Long.parseLong(rules.get(0)))
                        + ". All clients of a node must use the same values. To change them, close all clients and"
                        + " delete the key "
                        + redis.nameInRedis(RedlockKeys.MARKER) + " on every node");
            }
            log.info("Redlock node {}: {}", node, refusal);
        }
    }
}
