package io.coordkit.redis.lettuce;

import io.coordkit.internal.concurrent.SharedTimer;
import io.lettuce.core.RedisClient;
import io.lettuce.core.RedisConnectionException;
import io.lettuce.core.RedisException;
import io.lettuce.core.RedisURI;
import io.lettuce.core.api.StatefulConnection;
import io.lettuce.core.codec.StringCodec;
import io.lettuce.core.sentinel.api.StatefulRedisSentinelConnection;
import java.lang.reflect.Field;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps connections at the primary that the sentinels name.
 *
 * <p>Lettuce asks a sentinel only when it connects. But after a planned failover, the old primary accepts writes for
 * about ten more seconds, and nothing fails. So this class asks a sentinel regularly. It does not subscribe to the
 * sentinels' messages, because messages can be lost and need further rights. Thread-safe.
 */
final class SentinelWatch {
    private static final Logger log = LoggerFactory.getLogger(SentinelWatch.class);
    private static final Duration BETWEEN_QUESTIONS = Duration.ofMillis(500);
    private static final Duration AFTER_FAILURE = Duration.ofSeconds(1);
    private static final Duration ANSWER_LIMIT = Duration.ofSeconds(2);

    private final RedisClient client;
    private final RedisURI uri;
    private final LazyConnection<StatefulRedisSentinelConnection<String, String>> sentinel;
    private final AtomicInteger nextSentinel = new AtomicInteger();
    private final List<Follower> followers = new CopyOnWriteArrayList<>();
    private final AtomicBoolean watching = new AtomicBoolean();
    private volatile boolean closed;

    /** A connection, and the primary to which it was opened. The primary is null if the connection was given up. */
    private record Follower(LazyConnection<?> connection, AtomicReference<InetSocketAddress> primary) {}

    /** @param uri has the sentinels, and the settings for connections to the primary */
    SentinelWatch(RedisClient client, RedisURI uri) {
        this.client = client;
        this.uri = uri;
        this.sentinel = new LazyConnection<>(this::connectToSentinel);
    }

    /** Returns a watch for a client of the application, or empty if the client's URI has no sentinels. */
    static Optional<SentinelWatch> of(RedisClient client) {
        try {
            Field field = RedisClient.class.getDeclaredField("redisURI"); // Lettuce has no method for it
            field.setAccessible(true);
            RedisURI uri = (RedisURI) field.get(client);
            return uri.getSentinels().isEmpty() ? Optional.empty() : Optional.of(new SentinelWatch(client, uri));
        } catch (ReflectiveOperationException | RuntimeException e) {
            log.warn(
                    "Coordkit cannot read the URI of this Lettuce client. If the client uses sentinels, locks stay on"
                            + " the old primary for about ten seconds after a planned failover. To avoid this, give"
                            + " Coordkit a URI instead of the client",
                    e);
            return Optional.empty();
        }
    }

    /** Tries each sentinel once. Begins after the one that was tried last, because that one has failed. */
    private StatefulRedisSentinelConnection<String, String> connectToSentinel() {
        List<RedisURI> all = uri.getSentinels();
        for (int left = all.size() - 1; ; left--) {
            try {
                RedisURI next = all.get(Math.floorMod(nextSentinel.getAndIncrement(), all.size()));
                return client.connectSentinel(StringCodec.UTF8, next);
            } catch (RedisException e) {
                if (left == 0 || Thread.currentThread().isInterrupted()) {
                    throw e;
                }
            }
        }
    }

    /**
     * Returns a connection that is replaced when the sentinels name another primary.
     *
     * @param connect opens a connection to a server; blocks
     */
    <C extends StatefulConnection<String, String>> LazyConnection<C> toPrimary(Function<RedisURI, C> connect) {
        AtomicReference<InetSocketAddress> connectedTo = new AtomicReference<>();
        LazyConnection<C> connection = new LazyConnection<>(() -> {
            InetSocketAddress primary = askForPrimary().join();
            connectedTo.set(primary);
            if (watching.compareAndSet(false, true)) {
                watchAfter(BETWEEN_QUESTIONS);
            }
            return connect.apply(RedisURI.builder(uri)
                    .withHost(primary.getHostString())
                    .withPort(primary.getPort())
                    .build());
        });
        followers.add(new Follower(connection, connectedTo));
        return connection;
    }

    /** Stops following the primary for a connection that is no longer used. */
    void forget(LazyConnection<?> connection) {
        followers.removeIf(follower -> follower.connection() == connection);
    }

    /** After a failure, the next question goes to another sentinel. */
    private CompletableFuture<InetSocketAddress> askForPrimary() {
        String name = uri.getSentinelMasterId();
        return sentinel.get()
                .thenCompose(connection -> SharedTimer.failAfter(
                                ANSWER_LIMIT,
                                connection.async().getMasterAddrByName(name).toCompletableFuture())
                        .thenApply(address -> {
                            if (address instanceof InetSocketAddress primary) {
                                return primary;
                            }
                            throw new RedisConnectionException("the sentinel knows no primary called '" + name + "'");
                        })
                        .whenComplete((primary, failure) -> {
                            if (failure != null) {
                                sentinel.replace();
                            }
                        }));
    }

    private void watchAfter(Duration pause) {
        if (!closed) {
            var _ = client.getResources()
                    .eventExecutorGroup()
                    .schedule(this::watch, pause.toMillis(), TimeUnit.MILLISECONDS);
        }
    }

    private void watch() {
        var _ = askForPrimary()
                .thenAccept(primary -> followers.forEach(follower -> follow(follower, primary)))
                .whenComplete((done, failure) -> watchAfter(failure == null ? BETWEEN_QUESTIONS : AFTER_FAILURE));
    }

    private void follow(Follower follower, InetSocketAddress primary) {
        InetSocketAddress before = follower.primary().get();
        if (before != null && !before.equals(primary) && follower.primary().compareAndSet(before, null)) {
            log.info("The Redis sentinels name the new primary {} for '{}'", primary, uri.getSentinelMasterId());
            follower.connection().replace();
        }
    }

    /** Stops asking, and closes the connection to the sentinel. */
    void close() {
        closed = true;
        sentinel.close();
    }
}
