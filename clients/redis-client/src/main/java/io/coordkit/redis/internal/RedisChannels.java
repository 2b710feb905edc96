package io.coordkit.redis.internal;

import java.time.Duration;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The channels (publish/subscribe) through which Redis wakes the waiting lock requests of one client.
 *
 * <p>Messages are lost while a subscription is being opened or is broken. So the owner is told about each new or
 * restored subscription, and then wakes all its waiting requests. Without a subscription, they poll. Thread-safe.
 */
public final class RedisChannels {
    private static final Logger log = LoggerFactory.getLogger(RedisChannels.class);
    private static final Duration POLL = Duration.ofMillis(250);
    private static final Duration AFTER_REFUSAL = Duration.ofMinutes(1);

    private final RedisConnection redis;
    private final ChannelRights rights;
    private final Consumer<String> messages;
    private final Consumer<String> changed;
    private final Set<String> channels = ConcurrentHashMap.newKeySet();
    /** The channels whose latest subscription failed, each with the {@link System#nanoTime} of the next attempt. */
    private final Map<String, Long> failed = new ConcurrentHashMap<>();

    private final AtomicBoolean warned = new AtomicBoolean();
    private volatile boolean closed;

    /**
     * @param messages receives each message of each channel
     * @param changed receives the name of a channel when the client has subscribed to it, or first fails to do so
     */
    public RedisChannels(
            RedisConnection redis, ChannelRights rights, Consumer<String> messages, Consumer<String> changed) {
        this.redis = redis;
        this.rights = rights;
        this.messages = messages;
        this.changed = changed;
    }

    /**
     * Subscribes to a channel, unless the client has already done so.
     *
     * @param usual how long a request may wait for a message before it asks again
     * @return that time, or a shorter one if no messages arrive because the subscription has failed
     */
    public Duration subscribe(String channel, Duration usual) {
        Long nextAttempt = failed.get(channel);
        if ((nextAttempt == null || System.nanoTime() - nextAttempt >= 0) && channels.add(channel)) {
            var _ = redis.subscribe(channel, messages, () -> changed.accept(channel))
                    .whenComplete((done, failure) -> {
                        if (failure == null) {
                            warned.set(false);
                            failed.remove(channel);
                            changed.accept(channel);
                        } else if (!closed) {
                            fail(channel, RedisFailure.reason(failure));
                        }
                    });
        }
        return nextAttempt == null || usual.compareTo(POLL) < 0 ? usual : POLL;
    }

    private void fail(String channel, String reason) {
        boolean first = failed.put(channel, System.nanoTime()) == null;
        var _ = rights.explain(redis, channel, reason).thenAccept(refused -> {
            if (refused) {
                failed.replace(channel, System.nanoTime() + AFTER_REFUSAL.toNanos());
            } else if (!warned.getAndSet(true)) {
                log.warn(
                        "Cannot subscribe to the Redis channel {} for wake-ups ({}). Waiting lock requests poll until"
                                + " a subscription succeeds",
                        redis.nameInRedis(channel),
                        reason);
            }
        });
        channels.remove(channel); // a request that waits tries again
        if (first) {
            changed.accept(channel);
        }
    }

    /** Ends all subscriptions. */
    public void close() {
        closed = true;
        channels.forEach(redis::unsubscribe);
    }
}
