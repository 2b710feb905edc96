package io.coordkit.lock.redis;

import io.coordkit.ConfigurationException;
import io.coordkit.redis.internal.ChannelRights;
import io.coordkit.redis.internal.RedisChannels;
import io.coordkit.redis.internal.RedisConnection;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Receives messages from Redis (publish/subscribe) and wakes the lock requests of this client that wait.
 *
 * <p>A client has one channel, and subscribes to it when a request first has to wait. In a cluster, it has one channel
 * for each bucket (a group of lock names that share a cluster slot). It subscribes to this channel at the primary of
 * that slot. The script that releases a lock runs on the same primary and checks there whether the waiting client still
 * listens.
 *
 * <p>Each new or restored subscription wakes all waiting requests of its channel. Thread-safe.
 */
final class RedisWakeups {
    private final RedisConnection redis;
    private final String client;
    private final boolean perBucket;
    private final Map<String, RedisRequest> waiting = new ConcurrentHashMap<>();
    private final Map<String, String> prefixes = new ConcurrentHashMap<>();
    private final ChannelRights rights = new ChannelRights(RedisKeys.ALL);
    private final RedisChannels channels;

    RedisWakeups(RedisConnection redis, String client) {
        this.redis = redis;
        this.client = client;
        this.perBucket = redis.isCluster();
        this.channels = new RedisChannels(redis, rights, this::wake, this::wakeAll);
        String mapped = redis.nameInRedis(channel(RedisKeys.of("")));
        if (!mapped.endsWith(client)) {
            throw new ConfigurationException(
                    "Redisson's NameMapper must not change the end of a name, but it returned '" + mapped + "'");
        }
    }

    private String channel(RedisKeys keys) {
        return (perBucket ? keys.bucketChannelPrefix() : RedisKeys.CHANNEL_PREFIX) + client;
    }

    /**
     * Returns the beginning of the channel names for these keys. In a full channel name, the name of a client follows.
     */
    String channelPrefix(RedisKeys keys) {
        return prefixes.computeIfAbsent(keys.bucket(), bucket -> {
            String mapped = redis.nameInRedis(channel(keys));
            return mapped.substring(0, mapped.length() - client.length());
        });
    }

    /** Registers a request, so that messages wake it. The client must also {@link #subscribe}. */
    void add(RedisRequest request) {
        waiting.put(request.id(), request);
    }

    void remove(RedisRequest request) {
        waiting.remove(request.id());
    }

    /** Subscribes to the channel for these keys; see {@link RedisChannels#subscribe}. */
    Duration subscribe(RedisKeys keys, Duration usual) {
        return channels.subscribe(channel(keys), usual);
    }

    /** Returns the reply of a script that wakes waiters. Warns if the script was not allowed to publish. */
    List<Object> checkRights(List<Object> reply) {
        return rights.check(redis, reply);
    }

    /**
     * Wakes the request that is named in a message.
     *
     * @param message the ID of the request. If Redis has given the lock to this request, a space and the grant (the
     *     number for the fencing token) follow
     */
    private void wake(String message) {
        int space = message.indexOf(' ');
        RedisRequest woken = waiting.get(space < 0 ? message : message.substring(0, space));
        if (woken != null && space < 0) {
            woken.wake();
        } else if (woken != null) {
            woken.given(Long.parseLong(message.substring(space + 1)));
        }
    }

    private void wakeAll(String channel) {
        waiting.values().stream()
                .filter(request -> channel(request.keys()).equals(channel))
                .forEach(RedisRequest::wake);
    }

    void close() {
        waiting.clear();
        channels.close();
    }
}
