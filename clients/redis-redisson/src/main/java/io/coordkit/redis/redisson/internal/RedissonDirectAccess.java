package io.coordkit.redis.redisson.internal;

import io.coordkit.BackendUnreachableException;
import io.coordkit.internal.logging.Causes;
import io.coordkit.redis.internal.DirectAccess;
import io.coordkit.redis.internal.DirectConnection;
import io.coordkit.redis.internal.RedisConnection.ScriptForm;
import io.netty.channel.Channel;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.redisson.Redisson;
import org.redisson.client.RedisAskException;
import org.redisson.client.RedisClient;
import org.redisson.client.RedisConnection;
import org.redisson.client.RedisException;
import org.redisson.client.RedisRedirectException;
import org.redisson.client.codec.StringCodec;
import org.redisson.client.protocol.RedisCommand;
import org.redisson.client.protocol.RedisCommands;
import org.redisson.connection.ConnectionManager;
import org.redisson.connection.MasterSlaveEntry;
import org.redisson.misc.RedisURI;

/**
 * Opens connections outside Redisson's pool, with the pool's login, database and certificates. Redisson closes them
 * when it leaves their primary. Thread-safe.
 */
final class RedissonDirectAccess implements DirectAccess {
    private final RedisCommand<?> eval = new RedisCommand<>(RedissonVersion.LIST.getCommand(), "EVAL");
    private final RedisCommand<?> evalSha = new RedisCommand<>(RedissonVersion.LIST.getCommand(), "EVALSHA");
    private final Redisson redisson;
    private final ConnectionManager manager;

    RedissonDirectAccess(Redisson redisson) {
        this.redisson = redisson;
        this.manager = redisson.getCommandExecutor().getConnectionManager();
    }

    @Override
    public String primaryOf(String key) {
        MasterSlaveEntry primary = manager.getWriteEntry(manager.calcSlot(key));
        if (primary == null) {
            throw new BackendUnreachableException("no primary is known for the slot of the key", null);
        }
        return name(primary.getClient());
    }

    private static String name(RedisClient server) {
        InetSocketAddress address = server.getAddr();
        return (address.isUnresolved()
                        ? address.getHostString()
                        : address.getAddress().getHostAddress()) + ":" + address.getPort();
    }

    /** A primary that a redirect names is unknown until Redisson has scanned the cluster again. */
    @Override
    public CompletionStage<DirectConnection> connect(String primary) {
        if (redisson.isShuttingDown()) { // without its threads, the attempt would never end
            return CompletableFuture.failedStage(new BackendUnreachableException("Redisson is shut down", null));
        }
        return RedissonConnection.converting(() -> manager.getEntrySet().stream()
                .map(MasterSlaveEntry::getClient)
                .filter(server -> name(server).equals(primary))
                .findFirst()
                .orElseThrow(() -> new IllegalStateException("the client does not yet know the primary " + primary))
                .connectAsync()
                .<DirectConnection>thenApply(OneChannel::new));
    }

    /** Redisson's exceptions for redirects have no message. Their method for the slot differs between versions. */
    private static <T> CompletionStage<T> namingRedirect(Throwable failure) {
        Throwable cause = Causes.unwrap(failure);
        if (cause instanceof RedisRedirectException redirect) {
            RedisURI target = redirect.getUrl();
            return CompletableFuture.failedStage(
                    new RedisException((redirect instanceof RedisAskException ? "ASK " : "MOVED ") + target.getHost()
                            + ":" + target.getPort()));
        }
        return CompletableFuture.failedStage(failure);
    }

    /** Redisson gives a connection a new channel when it reconnects. */
    private final class OneChannel implements DirectConnection {
        private final RedisConnection connection;
        private final Channel channel;

        OneChannel(RedisConnection connection) {
            this.connection = connection;
            this.channel = connection.getChannel();
        }

        @Override
        public CompletionStage<List<Object>> eval(
                ScriptForm form, String script, List<String> keys, List<String> arguments) {
            List<Object> parameters = new ArrayList<>(List.of(script, keys.size()));
            parameters.addAll(keys);
            parameters.addAll(arguments);
            return send(ANSWER_LIMIT, form == ScriptForm.TEXT ? eval : evalSha, parameters.toArray());
        }

        @Override
        public void asking() {
            var _ = send(ANSWER_LIMIT, RedisCommands.ASKING);
        }

        @Override
        public CompletionStage<Long> awaitReplicas(int replicas, Duration timeout) {
            return this.<Number>send(
                            DirectConnection.answerLimit(timeout), RedisCommands.WAIT, replicas, timeout.toMillis())
                    .thenApply(Number::longValue);
        }

        private <T> CompletionStage<T> send(Duration limit, RedisCommand<?> command, Object... parameters) {
            return RedissonConnection.converting(() -> {
                CompletionStage<T> answer =
                        connection.async(limit.toMillis(), StringCodec.INSTANCE, command, parameters);
                return answer.toCompletableFuture().exceptionallyCompose(RedissonDirectAccess::namingRedirect);
            });
        }

        @Override
        public boolean isIntact() {
            return channel.isActive();
        }

        @Override
        public CompletionStage<?> close() {
            var _ = connection.closeAsync();
            return CompletableFuture.completedStage(null);
        }
    }
}
