package io.coordkit.lock.redlock;

import io.coordkit.lock.internal.backend.OwnWaiters;
import io.coordkit.redis.internal.RedisChannels;
import io.coordkit.redis.internal.RedisConnection;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * Receives messages from the nodes (publish/subscribe) and wakes the lock requests of this client that wait. There is
 * one channel per node, and the client subscribes when a request first has to wait. A message only means that the lock
 * may be free, because each node sends its own. A woken request must collect votes again.
 *
 * <p>Each new or restored subscription wakes all waiting requests. Thread-safe.
 */
final class RedlockWakeups {
    private final Map<String, RedlockRequest> waiting = new ConcurrentHashMap<>();
    private final OwnWaiters<RedlockRequest> byName = new OwnWaiters<>();
    private final List<Subscription> subscriptions;

    RedlockWakeups(List<RedlockNode> nodes, String client) {
        String channel = RedlockKeys.CHANNEL_PREFIX + client;
        subscriptions =
                nodes.stream().map(node -> new Subscription(node, channel)).toList();
    }

    /**
     * Registers a request, so that messages wake it. The client must also {@link #subscribe}.
     *
     * @param waits whether its caller waits for a busy lock
     * @return true if the request is new, and must yield to an earlier waiter of this client
     */
    boolean add(RedlockRequest request, boolean waits) {
        waiting.put(request.id(), request);
        return waits && byName.add(request.keys().name(), request);
    }

    void remove(RedlockRequest request) {
        waiting.remove(request.id());
        byName.remove(request.keys().name(), request);
    }

    /** Subscribes on all connected nodes, and returns the shortest time from {@link RedisChannels#subscribe}. */
    Duration subscribe(Duration usual) {
        Duration shortest = usual;
        for (Subscription subscription : subscriptions) {
            shortest = subscription.begin(shortest);
        }
        return shortest;
    }

    void close() {
        waiting.clear();
        subscriptions.forEach(Subscription::end);
    }

    private void wake(String candidate) {
        RedlockRequest woken = waiting.get(candidate);
        if (woken != null) {
            woken.wake();
        }
    }

    private void wakeAll() {
        waiting.values().forEach(RedlockRequest::wake);
    }

    /** The subscription to the channel on one node. */
    private final class Subscription {
        private final RedlockNode node;
        private final String channel;
        private @Nullable RedisChannels channels;

        Subscription(RedlockNode node, String channel) {
            this.node = node;
            this.channel = channel;
        }

        Duration begin(Duration usual) {
            CompletableFuture<RedisConnection> client = node.connection().client();
            return client.isCompletedExceptionally() ? usual : on(client.join()).subscribe(channel, usual);
        }

        private synchronized RedisChannels on(RedisConnection redis) {
            RedisChannels known = channels;
            if (known == null) {
                known = new RedisChannels(redis, node.rights(), RedlockWakeups.this::wake, name -> wakeAll());
                channels = known;
            }
            return known;
        }

        synchronized void end() {
            if (channels != null) {
                channels.close();
            }
        }
    }
}
