package io.coordkit.lock.redis;

import io.coordkit.BackendUnreachableException;
import io.coordkit.redis.internal.AcknowledgedCalls;
import io.coordkit.redis.internal.AcknowledgedCalls.Result;
import io.coordkit.redis.internal.RedisConnection;
import io.coordkit.redis.internal.RedisFailure;
import io.coordkit.redis.internal.RedisScript;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs the scripts that grant or prolong locks. With the setting {@code replica-acks}, each of them waits for replicas.
 * Without it, they are ordinary calls, and count as acknowledged. Thread-safe.
 */
final class ReplicaAcks {
    private static final Logger log = LoggerFactory.getLogger(ReplicaAcks.class);

    private final RedisConnection redis;
    private final @Nullable AcknowledgedCalls calls;

    /** The lowest grant that the replicas have missed since they last acknowledged a request. */
    private final AtomicLong firstRefused = new AtomicLong(Long.MAX_VALUE);

    /**
     * @param replicas how many replicas must acknowledge: 0 for none, or {@link AcknowledgedCalls#CONNECTED}
     * @param timeout how long the next call waits for the replicas
     */
    ReplicaAcks(RedisConnection redis, int replicas, Supplier<Duration> timeout) {
        this.redis = redis;
        this.calls = replicas == 0 ? null : new AcknowledgedCalls(redis, replicas, timeout);
    }

    boolean areRequired() {
        return calls != null;
    }

    /** Loads a script for {@link #run}. */
    RedisScript load(String... names) {
        Stream<String> first = areRequired() ? Stream.of("always-write") : Stream.empty();
        return RedisScript.load(
                ReplicaAcks.class, Stream.concat(first, Stream.of(names)).toArray(String[]::new));
    }

    CompletionStage<Result> run(RedisScript script, List<String> keys, List<String> arguments) {
        return calls == null
                ? script.run(redis, keys, arguments).thenApply(reply -> new Result(reply, Optional.empty()))
                : calls.run(script, keys, arguments);
    }

    void acknowledged() {
        if (areRequired()) {
            firstRefused.set(Long.MAX_VALUE);
        }
    }

    void refused(long grant) {
        firstRefused.accumulateAndGet(grant, Math::min);
    }

    /** Whether a grant to this client dates from the present lack of replicas, so that no caller has got it. */
    boolean isRefused(long grant) {
        return grant >= firstRefused.get();
    }

    /** Returns the failure for a grant, lease or renewal that the primary has, but too few replicas. */
    static BackendUnreachableException failure(String reason) {
        return new BackendUnreachableException(
                "Redis did not replicate the lock: " + reason + ". Check the primary's replicas, or lower replica-acks",
                null);
    }

    /**
     * Tries {@code WAIT} on one primary. Missing replicas cause only a warning, because they may come back.
     *
     * @throws BackendUnreachableException if Redis rejects the command
     */
    void checkServer() {
        if (calls == null) {
            return;
        }
        Optional<String> unacknowledged;
        try {
            unacknowledged = calls.run(load("keep"), List.of(RedisKeys.unused(0)), List.of("", "0", "1"))
                    .toCompletableFuture()
                    .join()
                    .unacknowledged();
        } catch (CompletionException e) { // for example, only this shard is down
            log.warn("Redis did not answer the test of replica-acks: {}", RedisFailure.reason(e));
            return;
        }
        unacknowledged.ifPresent(reason -> {
            if (RedisFailure.isRefusedCommand(reason)) {
                throw new BackendUnreachableException(
                        "Redis refuses a command that replica-acks needs. Connect to a primary, and give this user the"
                                + " right +wait, and for the value 'connected' also +info: " + reason,
                        null);
            }
            log.warn(
                    "Redis has too few replicas for replica-acks: {}. No lock is granted until you add replicas, or"
                            + " lower that setting",
                    reason);
        });
    }

    void close() {
        if (calls != null) {
            calls.close();
        }
    }
}
