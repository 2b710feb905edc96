package io.coordkit.lock.redlock;

import static io.coordkit.redis.internal.ScriptCommand.DEL;
import static io.coordkit.redis.internal.ScriptCommand.GET;
import static io.coordkit.redis.internal.ScriptCommand.HDEL;
import static io.coordkit.redis.internal.ScriptCommand.HMGET;
import static io.coordkit.redis.internal.ScriptCommand.HSET;
import static io.coordkit.redis.internal.ScriptCommand.PEXPIRE;
import static io.coordkit.redis.internal.ScriptCommand.PEXPIREAT;
import static io.coordkit.redis.internal.ScriptCommand.PTTL;
import static io.coordkit.redis.internal.ScriptCommand.SET;
import static io.coordkit.redis.internal.ScriptCommand.TIME;
import static io.coordkit.redis.internal.ScriptCommand.ZADD;
import static io.coordkit.redis.internal.ScriptCommand.ZCOUNT;
import static io.coordkit.redis.internal.ScriptCommand.ZPOPMIN;
import static io.coordkit.redis.internal.ScriptCommand.ZRANGE;
import static io.coordkit.redis.internal.ScriptCommand.ZREM;
import static io.coordkit.redis.internal.ScriptCommand.ZSCORE;

import io.coordkit.BackendUnreachableException;
import io.coordkit.ConfigurationException;
import io.coordkit.internal.concurrent.SharedTimer;
import io.coordkit.redis.internal.CommandCheck;
import io.coordkit.redis.internal.RedisConnection;
import io.coordkit.redis.internal.RedisFailure;
import io.coordkit.redis.internal.RedisInfo;
import io.coordkit.redis.internal.RedisScript;
import io.coordkit.redis.internal.RedisSuitability;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Checks whether a Redis server is suitable as a node of Redlock, that is, as one of the servers that vote for locks.
 * Thread-safe.
 */
final class NodeCheck {
    private static final Logger log = LoggerFactory.getLogger(NodeCheck.class);
    private static final int OF_FITNESS = 3;
    private static final CommandCheck COMMANDS = new CommandCheck(
            "locks",
            List.of(TIME, HMGET, GET, SET, DEL, ZREM),
            List.of(PTTL, PEXPIRE, PEXPIREAT, ZADD, ZPOPMIN, ZSCORE, ZCOUNT, ZRANGE, HSET, HDEL));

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
     * @throws BackendUnreachableException if the server does not answer, or rejects a command that every vote needs.
     *     The other nodes may still be a quorum
     */
    void require(String node, RedisConnection redis) {
        if (!redis.isSingleServer()) {
            throw new ConfigurationException("Redlock node " + node + " must be a single server without failover. A"
                    + " replica that becomes the primary may lack votes of the old primary");
        }
        COMMANDS.judge(await(COMMANDS.refused(redis, RedlockKeys.UNUSED))).ifPresent(reason -> {
            throw new BackendUnreachableException(reason, null);
        });
        List<Object> report = await(inspect.run(redis, List.of(RedlockKeys.MARKER), rules));
        if (report.size() == 1) {
            throw new ConfigurationException("Redlock node " + node + " refuses INFO inside scripts (" + report.get(0)
                    + "). The scripts need it to detect a restart of the node. Give this user the right +info. If"
                    + " the server never allows INFO inside scripts, use lock-redis");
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

    private <T> T await(CompletionStage<T> answer) {
        try {
            return SharedTimer.failAfter(limit, answer.toCompletableFuture()).join();
        } catch (CompletionException e) {
            throw new BackendUnreachableException(RedisFailure.reason(e), e.getCause());
        }
    }
}
