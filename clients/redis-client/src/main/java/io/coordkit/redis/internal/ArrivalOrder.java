package io.coordkit.lock.redis;

import io.coordkit.redis.internal.RedisFailure;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Chooses the key that orders the waiters of a mutex. Normally this is {@link RedisKeys#arrivals}. An account that is
 * limited to the keys of release 7 may not use it, and its scripts then order the waiters by their expiry. Thread-safe.
 */
final class ArrivalKeys {
    private static final Logger log = LoggerFactory.getLogger(ArrivalKeys.class);

    private final AtomicBoolean forbidden = new AtomicBoolean();

    /** @param script runs a script with the key that its argument selects */
    <T> CompletionStage<T> run(Function<Function<RedisKeys, String>, CompletionStage<T>> script) {
        if (forbidden.get()) {
            return script.apply(RedisKeys::queue);
        }
        return script.apply(RedisKeys::arrivals)
                .exceptionallyCompose(failure -> RedisFailure.isRefusedKey(RedisFailure.reason(failure))
                        ? script.apply(RedisKeys::queue).thenApply(this::workedWithout)
                        : CompletableFuture.failedStage(failure));
    }

    private <T> T workedWithout(T reply) {
        if (!forbidden.getAndSet(true)) {
            log.warn("This Redis user may not use the keys ck:{*}:a:NAME, so waiters with a short lease can starve the"
                    + " others. Allow it all keys that begin with ck:, and restart the application");
        }
        return reply;
    }
}
