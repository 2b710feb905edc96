package io.coordkit.lock.redis;

import static io.coordkit.redis.internal.ScriptCommand.DEL;
import static io.coordkit.redis.internal.ScriptCommand.GET;
import static io.coordkit.redis.internal.ScriptCommand.HDEL;
import static io.coordkit.redis.internal.ScriptCommand.HGET;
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
import static io.coordkit.redis.internal.ScriptCommand.ZRANGEBYSCORE;
import static io.coordkit.redis.internal.ScriptCommand.ZREM;
import static io.coordkit.redis.internal.ScriptCommand.ZSCORE;

import io.coordkit.BackendUnreachableException;
import io.coordkit.ConfigurationException;
import io.coordkit.redis.internal.CommandCheck;
import io.coordkit.redis.internal.RedisConnection;
import io.coordkit.redis.internal.RedisFailure;
import io.coordkit.redis.internal.RedisInfo;
import io.coordkit.redis.internal.RedisScript;
import io.coordkit.redis.internal.RedisSuitability;
import io.coordkit.redis.internal.ScriptCommand;
import java.util.Collection;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.stream.IntStream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Checks whether a Redis server is suitable for locks and fences. */
final class RedisServerCheck {
    private static final Logger log = LoggerFactory.getLogger(RedisServerCheck.class);
    private static final CommandCheck COMMANDS = new CommandCheck(
            "locks",
            List.of(TIME, GET, SET, DEL, ZPOPMIN),
            List.of(
                    PTTL,
                    PEXPIRE,
                    PEXPIREAT,
                    ZADD,
                    ZREM,
                    ZCOUNT,
                    ZSCORE,
                    ZRANGE,
                    ZRANGEBYSCORE,
                    HGET,
                    HMGET,
                    HSET,
                    HDEL));

    /** Each server of a cluster has its own users. This number of keys reaches all primaries of a small cluster. */
    private static final int KEYS_IN_CLUSTER = 16;

    private RedisServerCheck() {}

    /**
     * Checks each primary. Rejects a server that is older than 6.2. Also rejects a server that may evict locks, unless
     * {@code evictionAllowed} is set.
     *
     * @return whether this user may write
     * @throws BackendUnreachableException if a primary does not answer, or rejects a command that every lock needs
     */
    static boolean require(RedisConnection redis, boolean evictionAllowed) {
        Set<ScriptCommand> refused;
        Collection<RedisInfo> infos;
        try {
            refused = refusedCommands(redis);
            infos = differentInfos(redis);
        } catch (BackendUnreachableException e) {
            throw new BackendUnreachableException(
                    "Redis did not answer at start: " + RedisFailure.reason(e), e.getCause());
        }
        infos.forEach(info -> RedisSuitability.requireForLocks(info, evictionAllowed, log::warn));
        COMMANDS.judge(refused).ifPresent(reason -> {
            throw new BackendUnreachableException(reason, null);
        });
        return !refused.contains(SET);
    }

    /**
     * Returns whether scripts on any keys may use the same marker; see {@link RedisTerms}. A proxy can hide its shards.
     * It then rejects a script with keys of several shards, or runs it on the shard of the first key.
     *
     * @throws BackendUnreachableException if Redis does not answer
     */
    static boolean hasOneShard(RedisConnection redis) {
        if (redis.isCluster()) {
            return false;
        }
        RedisScript shard = RedisScript.load(RedisServerCheck.class, "term", "shard");
        List<CompletionStage<List<Object>>> replies = IntStream.range(0, KEYS_IN_CLUSTER)
                .mapToObj(i -> shard.run(redis, List.of(RedisKeys.unused(i), RedisKeys.SHARED_MARKER), List.of("")))
                .toList();
        try {
            return replies.stream().map(RedisServerCheck::join).distinct().count() == 1;
        } catch (BackendUnreachableException e) {
            String reason = RedisFailure.reason(e);
            if (reason.startsWith("CROSSSLOT") || RedisFailure.isRefusedCommand(reason)) {
                return false; // also for a user that is limited to the keys of one bucket
            }
            throw e;
        }
    }

    private static Set<ScriptCommand> refusedCommands(RedisConnection redis) {
        List<CompletionStage<Set<ScriptCommand>>> answers = IntStream.range(0, redis.isCluster() ? KEYS_IN_CLUSTER : 1)
                .mapToObj(number -> COMMANDS.refused(redis, RedisKeys.unused(number)))
                .toList();
        Set<ScriptCommand> refused = EnumSet.noneOf(ScriptCommand.class);
        for (CompletionStage<Set<ScriptCommand>> answer : answers) {
            try {
                refused.addAll(join(answer));
            } catch (BackendUnreachableException e) {
                // A cluster that has lost a shard still serves the locks of the others.
                if (!redis.isCluster() || RedisFailure.isRefusedCommand(RedisFailure.reason(e))) {
                    throw e;
                }
            }
        }
        return refused;
    }

    /** Asks all primaries. Leaves out those with the same version and settings as another one. */
    private static Collection<RedisInfo> differentInfos(RedisConnection redis) {
        Map<String, RedisInfo> different = new HashMap<>();
        join(redis.infoOfPrimaries())
                .forEach(info -> different.put(info.field("redis_version") + " " + info.memory(), info));
        return different.values();
    }

    private static <T> T join(CompletionStage<T> answer) {
        try {
            return answer.toCompletableFuture().join();
        } catch (CompletionException e) {
            throw e.getCause() instanceof RuntimeException failure ? failure : e;
        }
    }

    /**
     * Rejects a server that may evict keys without a TTL, because fences are such keys.
     *
     * @throws BackendUnreachableException if a primary does not answer
     */
    static void requireForFences(RedisConnection redis) {
        for (RedisInfo info : differentInfos(redis)) {
            if (!info.isComplete()) {
                log.warn(
                        "Redis does not report its maxmemory-policy, or this user may not read INFO. So it is not checked"
                                + " whether Redis may evict fences. Make sure that the policy does not begin with allkeys");
            }
            if (info.mayEvictPermanentKeys()) {
                throw new ConfigurationException("Redis has " + info.memory()
                        + ": when its memory is full, Redis may evict a fence but keep the guarded data. An"
                        + " outdated lock holder could then write. Set the policy to noeviction, or to one that"
                        + " begins with volatile");
            }
        }
    }
}
