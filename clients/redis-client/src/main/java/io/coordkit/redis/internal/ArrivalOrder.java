package io.coordkit.redis.internal;

import io.coordkit.BackendUnreachableException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * Orders the waiters of a mutex by their arrival, in a second key beside its queue; see {@code arrivals.lua}. Immutable.
 *
 * @param allKeys a pattern that matches all keys of the lock client
 * @param arrivalKeys a pattern that matches the keys of arrivals
 */
public record ArrivalOrder(String allKeys, String arrivalKeys) {
    /** Scripts that change a queue begin with these functions. */
    public static final RedisScript FUNCTIONS = RedisScript.load(ArrivalOrder.class, "arrivals");

    /**
     * Names the missing right if Redis refuses a key of such a script, because Redis 6.2 and 7.0 do not name the key. The
     * failure still counts as a {@linkplain RedisFailure#isRefusedKey refused key}. The script has then not run.
     */
    public <T> CompletionStage<T> explainRefusal(RedisConnection redis, CompletionStage<T> call) {
        return call.exceptionallyCompose(failure -> CompletableFuture.failedStage(
                RedisFailure.isRefusedKey(RedisFailure.reason(failure))
                        ? new BackendUnreachableException(
                                "NOPERM the Redis user has no right to access all keys of the lock. Allow ~"
                                        + redis.nameInRedis(allKeys) + ". A narrower rule must include ~"
                                        + redis.nameInRedis(arrivalKeys),
                                failure)
                        : failure));
    }
}
