package io.coordkit.redis.internal;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Orders the waiters of a mutex by their arrival, in a second key beside its queue; see {@code arrivals.lua}. An account
 * that is limited to the keys of release 7 may not use that key. Its waiters are then ordered by their expiry. Thread-safe.
 */
public final class ArrivalOrder {
    /** Scripts that change a queue begin with these functions. */
    public static final RedisScript FUNCTIONS = RedisScript.load(ArrivalOrder.class, "arrivals");

    private static final Logger log = LoggerFactory.getLogger(ArrivalOrder.class);

    private final String allKeys;
    private final AtomicBoolean forbidden = new AtomicBoolean();

    /** A warning asks for the right to the keys that match {@code allKeys}. */
    public ArrivalOrder(String allKeys) {
        this.allKeys = allKeys;
    }

    /** Runs a script. The function's argument is false if it must pass the queue in place of the key of arrivals. */
    public <T> CompletionStage<T> run(Function<Boolean, CompletionStage<T>> script) {
        if (forbidden.get()) {
            return script.apply(false);
        }
        return script.apply(true)
                .exceptionallyCompose(failure -> RedisFailure.isRefusedKey(RedisFailure.reason(failure))
                        ? script.apply(false).thenApply(this::workedWithout)
                        : CompletableFuture.failedStage(failure));
    }

    private <T> T workedWithout(T reply) {
        if (!forbidden.getAndSet(true)) {
            log.warn(
                    "This Redis user may not use the keys that order a lock's waiters, so waiters with a short lease can"
                            + " starve the others. Allow it the keys {}, and restart the application",
                    allKeys);
        }
        return reply;
    }
}
