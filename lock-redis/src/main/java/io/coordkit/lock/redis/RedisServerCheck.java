package io.coordkit.lock.redis;

import io.coordkit.BackendUnreachableException;
import io.coordkit.ConfigurationException;
import io.coordkit.redis.internal.RedisConnection;
import io.coordkit.redis.internal.RedisFailure;
import io.coordkit.redis.internal.RedisInfo;
import io.coordkit.redis.internal.RedisScript;
import io.coordkit.redis.internal.RedisSuitability;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Checks whether a Redis server is suitable for locks and fences. */
final class RedisServerCheck {
    private static final Logger log = LoggerFactory.getLogger(RedisServerCheck.class);

    private RedisServerCheck() {}

    /**
     * Checks each primary. Refuses a server that is older than 6.2. Also refuses a server that may evict locks, unless
     * {@code evictionAllowed} is set.
     *
     * @throws BackendUnreachableException if a primary does not answer
     */
    static void require(RedisConnection redis, boolean evictionAllowed) {
        Collection<RedisInfo> infos;
        try {
            join(redis.evalOnPrimaries(
                    RedisScript.load(RedisServerCheck.class, "ready").text()));
            infos = differentInfos(redis);
        } catch (BackendUnreachableException e) {
            throw new BackendUnreachableException(
                    "Redis did not answer at start: " + RedisFailure.reason(e), e.getCause());
        }
        infos.forEach(info -> RedisSuitability.requireForLocks(info, evictionAllowed, log::warn));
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
     * Refuses a server that may evict keys without a TTL, because fences are such keys.
     *
     * @throws BackendUnreachableException if a primary does not answer
     */
    static void requireForFences(RedisConnection redis) {
        for (RedisInfo info : differentInfos(redis)) {
            if (!info.isComplete()) {
                log.warn("This Redis user may not read INFO, so it is not checked whether Redis may evict fences."
                        + " Make sure that its maxmemory-policy does not begin with allkeys");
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
