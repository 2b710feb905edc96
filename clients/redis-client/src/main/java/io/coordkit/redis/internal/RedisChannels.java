package io.coordkit.redis.internal;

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
 * restored subscription, and then wakes all its waiting requests. Thread-safe.
 */
public final class RedisChannels {
    private static final Logger log = LoggerFactory.getLogger(RedisChannels.class);

    private final RedisConnection redis;
    private final Consumer<String> messages;
    private final Consumer<String> subscribed;
    private final Set<String> channels = ConcurrentHashMap.newKeySet();
    private final AtomicBoolean warned = new AtomicBoolean();

    /**
     * @param messages receives each message of each channel
     * @param subscribed receives the name of a channel when the client has subscribed to it
     */
    public RedisChannels(RedisConnection redis, Consumer<String> messages, Consumer<String> subscribed) {
        this.redis = redis;
        this.messages = messages;
        this.subscribed = subscribed;
    }

    /** Subscribes to a channel. Does nothing if the client has already subscribed to it. */
    public void subscribe(String channel) {
        if (!channels.add(channel)) {
            return;
        }
        var unused = redis.subscribe(channel, messages, () -> subscribed.accept(channel))
                .whenComplete((done, failure) -> {
                    if (failure == null) {
                        warned.set(false);
                        subscribed.accept(channel);
                    } else {
                        channels.remove(channel); // the next request that waits tries again
                        if (!warned.getAndSet(true)) {
                            log.warn(
                                    "Cannot subscribe to the Redis channel {} for wake-ups ({}). Waiting lock requests"
                                            + " poll until a subscription succeeds",
                                    channel,
                                    RedisFailure.reason(failure));
                        }
                    }
                });
    }

    /** Ends all subscriptions. */
    public void close() {
        channels.forEach(redis::unsubscribe);
    }
}
