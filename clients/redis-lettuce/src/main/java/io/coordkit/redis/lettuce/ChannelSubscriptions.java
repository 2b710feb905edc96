package io.coordkit.redis.lettuce;

import io.coordkit.internal.concurrent.SharedTimer;
import io.lettuce.core.pubsub.RedisPubSubAdapter;
import io.lettuce.core.pubsub.StatefulRedisPubSubConnection;
import java.time.Duration;
import java.util.Collections;
import java.util.Map;
import java.util.Set;
import java.util.WeakHashMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;

/**
 * The channels to which a client has subscribed. In a cluster, each channel is subscribed at the primary of its slot.
 * When another node takes over the slot, the subscription moves there. It also moves when its connection is replaced.
 * Thread-safe.
 */
final class ChannelSubscriptions {
    private static final Duration BETWEEN_CHECKS = Duration.ofSeconds(1);

    private final LettuceTopology topology;
    private final Duration limit;
    private final Map<String, Subscription> channels = new ConcurrentHashMap<>();
    /** The connections that have the listener. Weak, because connections can be replaced. */
    private final Set<StatefulRedisPubSubConnection<String, String>> listening =
            Collections.synchronizedSet(Collections.newSetFromMap(new WeakHashMap<>()));

    private final Listener listener = new Listener();
    private final AtomicBoolean checking = new AtomicBoolean();
    private volatile boolean closed;

    /** @param limit how long to wait until the server has confirmed a subscription */
    ChannelSubscriptions(LettuceTopology topology, Duration limit) {
        this.topology = topology;
        this.limit = limit;
    }

    /** One channel. Only {@link #subscribe} and the periodic check change the node, and never at the same time. */
    private static final class Subscription {
        private final Consumer<String> messages;
        private final Runnable subscribed;
        private volatile String node;

        Subscription(String node, Consumer<String> messages, Runnable subscribed) {
            this.node = node;
            this.messages = messages;
            this.subscribed = subscribed;
        }
    }

    /** Receives the events of all connections. Lettuce also reports subscriptions that it has restored. */
    private final class Listener extends RedisPubSubAdapter<String, String> {
        @Override
        public void message(String channel, String message) {
            Subscription subscription = channels.get(channel);
            if (subscription != null) {
                subscription.messages.accept(message);
            }
        }

        @Override
        public void subscribed(String channel, long count) {
            Subscription subscription = channels.get(channel);
            if (subscription != null) {
                subscription.subscribed.run();
            }
        }
    }

    CompletableFuture<Void> subscribe(String channel, Consumer<String> messages, Runnable subscribed) {
        return CompletableFuture.completedFuture(channel).thenCompose(name -> {
            String node = topology.nodeOf(name);
            channels.put(name, new Subscription(node, messages, subscribed));
            scheduleCheck();
            return subscribeAt(node, name);
        });
    }

    private CompletableFuture<Void> subscribeAt(String node, String channel) {
        return topology.subscriptionsAt(node).thenCompose(connection -> {
            if (listening.add(connection)) {
                connection.addListener(listener);
            }
            return SharedTimer.failAfter(
                    limit, connection.async().subscribe(channel).toCompletableFuture());
        });
    }

    void unsubscribe(String channel) {
        Subscription subscription = channels.remove(channel);
        if (subscription != null) {
            unsubscribeAt(subscription.node, channel);
        }
    }

    private void unsubscribeAt(String node, String channel) {
        var _ = topology.subscriptionsAt(node)
                .thenCompose(connection -> connection.async().unsubscribe(channel));
    }

    private void scheduleCheck() {
        if (checking.compareAndSet(false, true)) {
            var _ = topology.resources()
                    .eventExecutorGroup()
                    .schedule(this::check, BETWEEN_CHECKS.toMillis(), TimeUnit.MILLISECONDS);
        }
    }

    private void check() {
        if (closed) {
            return;
        }
        try {
            topology.stillListens(limit);
            channels.forEach(this::follow);
        } finally {
            checking.set(false);
            if (!channels.isEmpty()) {
                scheduleCheck();
            }
        }
    }

    /** Moves a subscription if another node has taken over the slot, or if the connection was replaced. */
    private void follow(String channel, Subscription subscription) {
        String before = subscription.node;
        String now = topology.nodeOf(channel);
        if (now.isEmpty() || now.equals(before)) {
            return;
        }
        subscription.node = now;
        var _ = subscribeAt(now, channel).whenComplete((done, failure) -> {
            if (failure == null) {
                unsubscribeAt(before, channel);
            } else {
                subscription.node = before; // the next check tries again
            }
        });
    }

    /** Ends the periodic check. Otherwise it would run as long as the application's Lettuce client. */
    void close() {
        closed = true;
    }
}
