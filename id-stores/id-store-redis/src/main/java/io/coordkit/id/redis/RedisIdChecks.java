package io.coordkit.id.redis;

import static io.coordkit.redis.internal.ScriptCommand.HGET;
import static io.coordkit.redis.internal.ScriptCommand.HGETALL;
import static io.coordkit.redis.internal.ScriptCommand.HINCRBY;
import static io.coordkit.redis.internal.ScriptCommand.HMGET;
import static io.coordkit.redis.internal.ScriptCommand.HSET;
import static io.coordkit.redis.internal.ScriptCommand.TIME;

import io.coordkit.ConfigurationException;
import io.coordkit.redis.internal.CommandCheck;
import io.coordkit.redis.internal.RedisConnection;
import io.coordkit.redis.internal.RedisInfo;
import io.coordkit.redis.internal.RedisSuitability;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Checks that a Redis server is suitable as a store for IDs. */
final class RedisIdChecks {
    private static final Logger log = LoggerFactory.getLogger(RedisIdChecks.class);
    private static final IdScript INSPECT = IdScript.load("inspect");
    private static final CommandCheck OF_WORKERS =
            new CommandCheck("worker numbers", List.of(TIME, HGETALL, HGET, HSET), List.of());
    private static final CommandCheck OF_RANGES =
            new CommandCheck("id ranges", List.of(HMGET, HINCRBY, HSET), List.of());

    private RedisIdChecks() {}

    /**
     * Rejects a server that does not allow these commands and {@code INFO} inside scripts. The latter detects a
     * restart of Redis. After a restart, the data may be older than the IDs that were already issued.
     *
     * @return the server's report, which has its identity and memory settings
     * @throws io.coordkit.BackendUnreachableException if the server does not answer
     */
    private static RedisInfo requireCommands(RedisConnection redis, String key, CommandCheck commands) {
        commands.judge(IdScript.await(commands.refused(redis, key))).ifPresent(reason -> {
            throw new ConfigurationException(reason);
        });
        List<Object> reply = INSPECT.run(redis, key);
        if (reply.size() > 1) {
            throw new ConfigurationException(
                    "Redis refuses INFO inside scripts (" + reply.get(1) + "). Ids need it to detect restarts of Redis."
                            + " Give this user the right +info. If the server never allows INFO inside scripts,"
                            + " use a database, etcd or ZooKeeper");
        }
        return RedisInfo.parse(String.valueOf(reply.get(0)));
    }

    /** Rejects a server that does not allow the commands for worker IDs. */
    static void requireForWorkers(RedisConnection redis, String key) {
        var _ = requireCommands(redis, key, OF_WORKERS);
    }

    /**
     * Does the same check, and also rejects a server that may evict keys without a TTL. The counters of ID ranges are
     * such keys.
     */
    static void requireForRanges(RedisConnection redis, String key) {
        RedisInfo report = requireCommands(redis, key, OF_RANGES);
        RedisSuitability.requireHistoryForRanges(report);
        RedisSuitability.requireForRanges(report, log::warn);
        if (redis.isCluster()) { // the script has run on only one of the primaries
            IdScript.await(redis.infoOfPrimaries()).forEach(info -> RedisSuitability.requireForRanges(info, log::warn));
        }
    }
}
