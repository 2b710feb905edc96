package io.coordkit.redis.internal;

import io.coordkit.redis.internal.RedisConnection.ScriptForm;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicBoolean;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Warns once for each lock client whose Redis user may not use the channels for wake-ups. Since Redis 7, a new user has
 * no channels by default. Thread-safe.
 *
 * <p>Such a client asks four times a second whether a lock has become free. When it releases a lock, waiting clients
 * with other users notice that only after up to a third of their TTL.
 */
public final class ChannelRights {
    private static final Logger log = LoggerFactory.getLogger(ChannelRights.class);
    private static final String PROBE =
            "local sent = redis.pcall('PUBLISH', KEYS[1], '') return {0, type(sent) == 'table' and sent.err or nil}";

    private final String pattern;
    private final AtomicBoolean warned = new AtomicBoolean();

    /** @param pattern matches all channels of the lock client, such as {@code ck:*} */
    public ChannelRights(String pattern) {
        this.pattern = pattern;
    }

    /**
     * Checks the reply of a script that wakes waiters, and returns it. Such a script adds the server's error text to
     * its reply if it was not allowed to publish.
     */
    public List<Object> check(RedisConnection redis, List<Object> reply) {
        if (reply.get(reply.size() - 1) instanceof String error) {
            refused(redis, error);
        }
        return reply;
    }

    /**
     * Finds out whether a subscription has failed for lack of rights, and warns if so. Redisson reports such a refusal
     * as a timeout, so this method tries to publish to the channel.
     */
    CompletionStage<Boolean> explain(RedisConnection redis, String channel, String reason) {
        if (reason.startsWith("NOPERM")) {
            refused(redis, reason);
            return CompletableFuture.completedStage(true);
        }
        // As a key, the channel selects the right server of a cluster, and its name is changed like all others.
        return CompletableFuture.completedStage(List.of(channel))
                .thenCompose(keys -> redis.eval(ScriptForm.TEXT, PROBE, keys, List.of()))
                .handle((reply, failure) ->
                        failure == null && check(redis, reply).size() > 1);
    }

    private void refused(RedisConnection redis, String error) {
        if (!warned.getAndSet(true)) {
            log.warn(
                    "This Redis user may not use the channels that wake waiters ({}). Locks still work, but waiters"
                            + " must poll and get them later. Give the user the rights &{} and +@pubsub",
                    error,
                    redis.nameInRedis(pattern));
        }
    }
}
