package io.coordkit.id.redis;

import io.coordkit.BackendUnreachableException;
import io.coordkit.redis.internal.RedisConnection;
import io.coordkit.redis.internal.RedisFailure;
import io.coordkit.redis.internal.RedisScript;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;

/** A script for IDs. Calls block until Redis has answered. Immutable. */
final class IdScript {
    private final RedisScript script;

    private IdScript(RedisScript script) {
        this.script = script;
    }

    /** Reads the files {@code name.lua} from the package of this class, and joins them into one script. */
    static IdScript load(String... names) {
        return new IdScript(RedisScript.load(IdScript.class, names));
    }

    /**
     * Runs the script and returns its reply.
     *
     * @throws BackendUnreachableException if Redis does not answer or rejects the script, or if this thread is
     *     interrupted. The thread's interrupt flag is then set again
     */
    List<Object> run(RedisConnection redis, String key, String... arguments) {
        return run(redis, List.of(key), arguments);
    }

    /** As {@link #run(RedisConnection, String, String...)}, with several keys of one hash slot. */
    List<Object> run(RedisConnection redis, List<String> keys, String... arguments) {
        return await(script.run(redis, keys, List.of(arguments)));
    }

    /** Waits for the answer to a call, and fails like {@link #run}. */
    static <T> T await(CompletionStage<T> call) {
        try {
            return call.toCompletableFuture().get();
        } catch (ExecutionException e) {
            throw new BackendUnreachableException("Redis did not answer: " + RedisFailure.reason(e), e.getCause());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new BackendUnreachableException("Interrupted while waiting for Redis", e);
        }
    }
}
