package io.coordkit.redis.redisson.internal;

import io.coordkit.redis.internal.RedisFailure;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.redisson.Redisson;
import org.redisson.api.RedissonClient;
import org.redisson.client.RedisConnection;
import org.redisson.client.codec.StringCodec;
import org.redisson.client.protocol.RedisCommand;
import org.redisson.config.MasterSlaveServersConfig;
import org.redisson.connection.ConnectionManager;
import org.redisson.connection.ConnectionsHolder;
import org.redisson.connection.MasterSlaveEntry;
import org.redisson.connection.ServiceManager;

/**
 * Sends calls of scripts through one connection for each primary, without waiting for earlier answers. So Redis carries
 * them out in their order, and reads and answers several of them at once. Redisson itself takes a connection from its
 * pool for each call.
 *
 * <p>The connection is borrowed from that pool, and is returned as soon as all calls have their answers. This class
 * never waits for a connection, follows no redirect and retries nothing. In all those cases, the caller makes an
 * ordinary call of Redisson. Thread-safe.
 */
final class RedissonPipeline {
    /** In a smaller pool, Redisson shares connections by itself, and the application could need the borrowed one. */
    private static final int MIN_POOL_SIZE = 10;

    private final RedisCommand<?> evalSha = new RedisCommand<>(RedissonVersion.LIST.getCommand(), "EVALSHA");
    private final Map<MasterSlaveEntry, Loan> loans = new ConcurrentHashMap<>();
    private final ConnectionManager manager;
    private final ServiceManager services;
    private final UnaryOperator<String> nameMapper;

    private RedissonPipeline(Redisson redisson) {
        this.nameMapper = RedissonVersion.nameMapper(redisson);
        this.manager = redisson.getCommandExecutor().getConnectionManager();
        this.services = manager.getServiceManager();
    }

    /** Empty if the application wraps its client, or if the client has a small pool or must not retry calls. */
    static Optional<RedissonPipeline> of(RedissonClient client) {
        if (!(client instanceof Redisson redisson)) {
            return Optional.empty();
        }
        MasterSlaveServersConfig config = redisson.getServiceManager().getConfig();
        return config.getMasterConnectionPoolSize() >= MIN_POOL_SIZE && config.getRetryAttempts() > 0
                ? Optional.of(new RedissonPipeline(redisson))
                : Optional.empty();
    }

    /** Runs a script on the primary that stores the first key. Empty if no connection is ready, and nothing was sent. */
    Optional<CompletionStage<List<Object>>> send(String digest, List<String> keys, List<String> arguments) {
        if (keys.isEmpty() || services.isShuttingDown()) {
            return Optional.empty();
        }
        List<String> names = keys.stream().map(nameMapper).toList();
        List<String> parameters = new ArrayList<>(List.of(digest, Integer.toString(names.size())));
        parameters.addAll(names);
        parameters.addAll(arguments);
        return Optional.ofNullable(manager.getWriteEntry(manager.calcSlot(names.get(0))))
                .map(this::loanAt)
                .map(loan -> loan.send(encoded(parameters)));
    }

    /** The connections that carry only calls of this class now. */
    Stream<RedisConnection> borrowed() {
        return loans.values().stream().map(loan -> loan.connection);
    }

    /** For each text, Redisson would borrow a buffer from Netty's pool, which is a large part of a call's work. */
    private static Object[] encoded(List<String> parameters) {
        Object[] bytes = new Object[parameters.size()];
        Arrays.setAll(bytes, i -> parameters.get(i).getBytes(StandardCharsets.UTF_8));
        return bytes;
    }

    private @Nullable Loan loanAt(MasterSlaveEntry primary) {
        ConnectionsHolder<RedisConnection> pool = primary.getEntry().getConnectionsHolder();
        if (pool.getFreeConnectionsCounter().getCounter() <= 0) {
            return null; // others may wait for a connection, so the current loan must end
        }
        Loan current = loans.get(primary);
        if (current != null && current.join()) {
            return current;
        }
        if (pool.getFreeConnections().stream().noneMatch(RedisConnection::isActive)) {
            return null;
        }
        CompletableFuture<RedisConnection> borrowed = primary.connectionWriteOp(evalSha);
        if (!borrowed.isDone() || borrowed.isCompletedExceptionally()) {
            var _ = borrowed.thenAccept(primary::releaseWrite);
            return null;
        }
        Loan loan = new Loan(primary, borrowed.join());
        loans.put(primary, loan);
        return loan;
    }

    /** A borrowed connection. It begins with one call, and ends for good when no call is left. */
    private final class Loan {
        private final MasterSlaveEntry primary;
        private final RedisConnection connection;
        private final AtomicInteger calls = new AtomicInteger(1);

        Loan(MasterSlaveEntry primary, RedisConnection connection) {
            this.primary = primary;
            this.connection = connection;
        }

        /** Counts one more call, unless the loan has ended or its connection no longer leads to the primary. */
        boolean join() {
            return connection.isActive()
                    && connection.getRedisClient() == primary.getClient()
                    && calls.getAndUpdate(count -> count == 0 ? 0 : count + 1) > 0;
        }

        CompletionStage<List<Object>> send(Object[] parameters) {
            CompletableFuture<List<Object>> answer = write(parameters);
            services.addFuture(answer); // Redisson's shutdown waits for the answer, and then fails the call
            return answer.whenComplete((reply, failure) -> {
                boolean last = calls.decrementAndGet() == 0;
                if (last || (failure != null && !RedisFailure.isUnknownScript(failure))) {
                    loans.remove(primary, this);
                }
                if (last) {
                    primary.releaseWrite(connection);
                }
            });
        }

        private CompletableFuture<List<Object>> write(Object[] parameters) {
            try {
                long timeout = services.getConfig().getTimeout();
                CompletionStage<List<Object>> answer =
                        connection.async(timeout, StringCodec.INSTANCE, evalSha, parameters);
                return answer.toCompletableFuture();
            } catch (RuntimeException e) {
                return CompletableFuture.failedFuture(e);
            }
        }
    }
}
