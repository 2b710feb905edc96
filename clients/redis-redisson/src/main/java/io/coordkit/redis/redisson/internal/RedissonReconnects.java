package io.coordkit.redis.redisson.internal;

import static io.coordkit.redis.internal.RedisConnection.PING_LIMIT;

import io.coordkit.internal.concurrent.SharedTimer;
import io.coordkit.internal.logging.Throttle;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.redisson.Redisson;
import org.redisson.api.RedissonClient;
import org.redisson.client.RedisConnection;
import org.redisson.client.codec.StringCodec;
import org.redisson.client.protocol.CommandData;
import org.redisson.client.protocol.RedisCommands;
import org.redisson.connection.ClientConnectionsEntry;
import org.redisson.connection.MasterSlaveEntry;

/**
 * Makes a Redisson client open connections to its primaries again. This class only closes their sockets. Redisson then
 * connects and restores the subscriptions, as after any lost connection. Thread-safe.
 */
final class RedissonReconnects {
    private static final Duration ANSWER_LIMIT = Duration.ofSeconds(3);

    private final RedissonClient client;
    private final Throttle checks = new Throttle(PING_LIMIT, System::nanoTime);

    RedissonReconnects(RedissonClient client) {
        this.client = client;
    }

    /**
     * Leaves a server that has become a replica. Commands that are running may finish, because they may be the
     * application's. With sentinels and in a cluster, Redisson finds the new primary by itself.
     *
     * @return completes when the old connections are closed, or after a limit
     */
    CompletionStage<?> leaveReplica() {
        if (client.getConfig().isSentinelConfig() || client.getConfig().isClusterConfig()) {
            return CompletableFuture.completedStage(null);
        }
        CompletableFuture<Void> closed = CompletableFuture.allOf(
                connections().map(RedissonReconnects::closeWhenIdle).toArray(CompletableFuture<?>[]::new));
        return SharedTimer.completeAfter(ANSWER_LIMIT, null, closed);
    }

    private static CompletableFuture<?> closeWhenIdle(RedisConnection connection) {
        var channel = connection.getChannel();
        CommandData<?, ?> last = connection.getLastCommand(); // null on a connection for subscriptions
        CommandData<?, ?> running = last == null ? connection.getCurrentCommand() : last;
        CompletableFuture<?> idle = running == null ? CompletableFuture.completedFuture(null) : running.getPromise();
        CompletableFuture<Boolean> closed = new CompletableFuture<>();
        var _ = idle.whenComplete((answer, failure) -> channel.close().addListener(done -> closed.complete(true)));
        return closed;
    }

    /**
     * Replaces the connections that do not answer. Redisson itself needs up to a minute for this, which is longer than
     * the TTL of a lock. Not for a client of the application, whose commands may block a connection for a long time.
     */
    void replaceSilent() {
        if (checks.tryPass()) {
            connections().forEach(connection -> closeIfSilent(connection, () -> true));
        }
    }

    /**
     * As {@link #replaceSilent}, for a client of the application. Redisson would send a command again whose connection is
     * closed, although the server may only be slow. So this closes none that the application has taken from the pool.
     *
     * @param ours the connections that Coordkit has taken from the pool
     */
    void replaceSilentUnlessInUse(Supplier<Stream<RedisConnection>> ours) {
        Supplier<Stream<RedisConnection>> unused = () -> Stream.concat(
                ours.get(),
                primaries().flatMap(primary -> primary.getConnectionsHolder().getFreeConnections().stream()));
        if (checks.tryPass()) {
            unused.get()
                    .forEach(connection ->
                            closeIfSilent(connection, () -> unused.get().anyMatch(connection::equals)));
        }
    }

    private static void closeIfSilent(RedisConnection connection, BooleanSupplier mayClose) {
        if (!connection.isActive()) {
            return;
        }
        var channel = connection.getChannel();
        var _ = connection
                .async(PING_LIMIT.toMillis(), StringCodec.INSTANCE, RedisCommands.PING)
                .whenComplete((answer, failure) -> {
                    if (failure != null && RedissonFailure.isTimeout(failure) && mayClose.getAsBoolean()) {
                        var unusedClose = channel.close();
                    }
                });
    }

    /** The connections to primaries, for commands and for subscriptions. */
    private Stream<RedisConnection> connections() {
        return primaries()
                .flatMap(primary -> Stream.<RedisConnection>concat(
                        primary.getConnectionsHolder().getAllConnections().stream(),
                        primary.getPubSubConnectionsHolder().getAllConnections().stream()));
    }

    /** None if the application wraps its client. */
    private Stream<ClientConnectionsEntry> primaries() {
        if (!(client instanceof Redisson redisson) || redisson.isShuttingDown()) {
            return Stream.empty();
        }
        return redisson.getCommandExecutor().getConnectionManager().getEntrySet().stream()
                .map(MasterSlaveEntry::getEntry);
    }
}
