package io.coordkit.redis.lettuce;

import io.coordkit.redis.internal.DirectAccess;
import io.coordkit.redis.internal.DirectConnection;
import io.coordkit.redis.internal.RedisConnection.ScriptForm;
import io.lettuce.core.RedisChannelHandler;
import io.lettuce.core.RedisConnectionStateListener;
import io.lettuce.core.api.StatefulRedisConnection;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;

/** Opens connections to single primaries through Lettuce. Thread-safe. */
final class LettuceDirectAccess implements DirectAccess {
    private final LettuceTopology topology;
    private final LettuceConnection shared;

    /** @param shared learns of each failure, because another node may have taken over */
    LettuceDirectAccess(LettuceTopology topology, LettuceConnection shared) {
        this.topology = topology;
        this.shared = shared;
    }

    @Override
    public String primaryOf(String key) {
        return topology.primaryOf(key);
    }

    @Override
    public CompletionStage<DirectConnection> connect(String primary) {
        LettuceTopology.Separate separate = topology.connectTo(primary);
        return shared.converting(separate.connection()
                .<DirectConnection>thenApply(connection -> {
                    UntilDisconnect direct = new UntilDisconnect(connection, separate.close());
                    connection.addListener(direct);
                    return direct;
                })
                .whenComplete((direct, failure) -> {
                    if (failure != null) {
                        var _ = separate.close().get();
                    }
                }));
    }

    /** Ends with its first socket. Otherwise Lettuce would send an unanswered {@code WAIT} again without its scripts. */
    private final class UntilDisconnect implements DirectConnection, RedisConnectionStateListener {
        private final StatefulRedisConnection<String, String> connection;
        private final Supplier<CompletionStage<?>> onClose;
        private final AtomicBoolean closed = new AtomicBoolean();

        UntilDisconnect(StatefulRedisConnection<String, String> connection, Supplier<CompletionStage<?>> onClose) {
            this.connection = connection;
            this.onClose = onClose;
        }

        @Override
        public CompletionStage<List<Object>> eval(
                ScriptForm form, String script, List<String> keys, List<String> arguments) {
            return converting(shared.eval(connection.async(), form, script, keys, arguments));
        }

        @Override
        public void asking() {
            var _ = connection.async().asking();
        }

        @Override
        public CompletionStage<Long> awaitReplicas(int replicas, Duration timeout) {
            return converting(connection
                    .async()
                    .waitForReplication(replicas, timeout.toMillis())
                    .toCompletableFuture());
        }

        /** Calls that the close has ended start no check of the nodes, because the client may be shutting down. */
        private <T> CompletionStage<T> converting(CompletableFuture<T> answer) {
            return answer.exceptionallyCompose(failure -> closed.get()
                    ? CompletableFuture.failedStage(LettuceFailure.converted(failure))
                    : shared.converting(answer));
        }

        @Override
        public void onRedisDisconnected(RedisChannelHandler<?, ?> disconnected) {
            close();
        }

        @Override
        public boolean isIntact() {
            return !closed.get() && connection.isOpen();
        }

        @Override
        public CompletionStage<?> close() {
            return closed.getAndSet(true) ? CompletableFuture.completedStage(null) : onClose.get();
        }
    }
}
