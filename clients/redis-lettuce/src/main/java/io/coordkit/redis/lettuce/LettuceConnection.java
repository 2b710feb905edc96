package io.coordkit.redis.lettuce;

import io.coordkit.internal.concurrent.SharedTimer;
import io.coordkit.redis.internal.DirectAccess;
import io.coordkit.redis.internal.RedisConnection;
import io.coordkit.redis.internal.RedisFailure;
import io.coordkit.redis.internal.RedisInfo;
import io.coordkit.redis.internal.ReplicaReconnects;
import io.coordkit.redis.internal.ScanPosition;
import io.coordkit.redis.internal.ScanStep;
import io.lettuce.core.ScanArgs;
import io.lettuce.core.ScanCursor;
import io.lettuce.core.ScanIterator;
import io.lettuce.core.ScriptOutputType;
import io.lettuce.core.api.StatefulRedisConnection;
import io.lettuce.core.api.async.RedisScriptingAsyncCommands;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Spliterator;
import java.util.Spliterators;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;

/** Calls Redis through Lettuce. Calls to the same server are carried out in the order in which they are made. */
final class LettuceConnection implements RedisConnection {
    /** How long to wait for an answer through a client of the caller. */
    static final Duration CALL_TIMEOUT = Duration.ofSeconds(3);

    private static final int KEYS_PER_SCAN = 1_000;

    private final LettuceTopology topology;
    private final Duration limit;
    private final Runnable onClose;
    private final PendingCalls pending;
    private final ChannelSubscriptions subscriptions;
    private final ReplicaReconnects reconnects;

    /** @param onClose runs when the connections are closed */
    LettuceConnection(LettuceTopology topology, Duration limit, Runnable onClose) {
        this.topology = topology;
        this.limit = limit;
        this.onClose = onClose;
        this.pending = new PendingCalls(limit, topology.resources().eventExecutorGroup());
        this.subscriptions = new ChannelSubscriptions(topology, limit);
        this.reconnects = new ReplicaReconnects(() -> {
            topology.reachedReplica();
            return CompletableFuture.completedStage(null);
        });
    }

    /** Opens the connection. The result completes when it is open. Does not block. */
    CompletionStage<?> connect() {
        return converting(topology.scripts().thenApply(scripts -> scripts));
    }

    @Override
    public CompletionStage<List<Object>> eval(
            ScriptForm form, String script, List<String> keys, List<String> arguments) {
        Supplier<CompletableFuture<List<Object>>> call =
                () -> topology.scripts().thenCompose(commands -> eval(commands, form, script, keys, arguments));
        ReplicaReconnects.Reconnect reconnect = reconnects.next();
        // A reconnect for another call also ends this one.
        return call.get()
                .exceptionallyCompose(failure -> RedisFailure.isFromReplica(failure) || reconnect.isDemanded()
                        ? reconnect.demand().thenCompose(done -> converting(call.get()))
                        : failed(failure));
    }

    CompletableFuture<List<Object>> eval(
            RedisScriptingAsyncCommands<String, String> commands,
            ScriptForm form,
            String script,
            List<String> keys,
            List<String> arguments) {
        String[] keyArray = keys.toArray(String[]::new);
        String[] values = arguments.toArray(String[]::new);
        CompletableFuture<List<Object>> answer = (switch (form) {
                    case TEXT -> commands.<List<Object>>eval(script, ScriptOutputType.MULTI, keyArray, values);
                    case DIGEST -> commands.<List<Object>>evalsha(script, ScriptOutputType.MULTI, keyArray, values);
                })
                .toCompletableFuture();
        pending.add(answer);
        return answer;
    }

    <T> CompletionStage<T> converting(CompletableFuture<T> answer) {
        return answer.exceptionallyCompose(this::failed);
    }

    private <T> CompletionStage<T> failed(Throwable failure) {
        topology.callFailed(limit);
        return CompletableFuture.failedFuture(LettuceFailure.converted(failure));
    }

    @Override
    public CompletionStage<List<RedisInfo>> infoOfPrimaries() {
        return onPrimaries(primary -> info(primary, "server").thenCombine(info(primary, "memory"), RedisInfo::with));
    }

    @Override
    public CompletionStage<List<RedisInfo>> reportOfPrimaries(String setting) {
        return onPrimaries(primary -> info(primary, "default")
                .thenCombine(
                        unlessRefused(primary.async().configGet(setting).thenApply(RedisInfo::new)), RedisInfo::with));
    }

    private static CompletionStage<RedisInfo> info(StatefulRedisConnection<String, String> primary, String section) {
        return unlessRefused(primary.async().info(section).thenApply(RedisInfo::parse));
    }

    private static CompletionStage<RedisInfo> unlessRefused(CompletionStage<RedisInfo> answer) {
        return answer.exceptionallyCompose(failure -> RedisFailure.isRefusedCommand(LettuceFailure.reason(failure))
                ? CompletableFuture.completedStage(RedisInfo.parse())
                : CompletableFuture.failedStage(failure));
    }

    private <T> CompletionStage<List<T>> onPrimaries(
            Function<StatefulRedisConnection<String, String>, CompletionStage<T>> call) {
        return converting(topology.primaries().thenCompose(primaries -> {
            List<CompletableFuture<T>> answers = new ArrayList<>();
            primaries.forEach(primary -> answers.add(call.apply(primary).toCompletableFuture()));
            return SharedTimer.failAfter(limit, CompletableFuture.allOf(answers.toArray(CompletableFuture<?>[]::new)))
                    .thenApply(done ->
                            answers.stream().map(CompletableFuture::join).toList());
        }));
    }

    @Override
    public Stream<String> scan(String pattern) {
        ScanArgs matching = ScanArgs.Builder.matches(pattern).limit(KEYS_PER_SCAN);
        try {
            return topology.primaries().join().stream().flatMap(primary -> stream(primary, matching));
        } catch (RuntimeException e) {
            throw LettuceFailure.converted(e);
        }
    }

    private static Stream<String> stream(StatefulRedisConnection<String, String> primary, ScanArgs matching) {
        ScanIterator<String> keys = ScanIterator.scan(primary.sync(), matching);
        return StreamSupport.stream(Spliterators.spliteratorUnknownSize(keys, Spliterator.NONNULL), false);
    }

    @Override
    public CompletionStage<ScanStep> scan(String pattern, ScanPosition from, int count) {
        return converting(topology.primaries().thenCompose(primaries -> {
            if (from.primary() >= primaries.size()) {
                return CompletableFuture.completedFuture(ScanStep.END);
            }
            CompletableFuture<ScanStep> step = primaries
                    .get(from.primary())
                    .async()
                    .scan(
                            ScanCursor.of(from.cursor()),
                            ScanArgs.Builder.matches(pattern).limit(count))
                    .thenApply(found -> new ScanStep(found.getKeys(), from.next(found.getCursor(), primaries.size())))
                    .toCompletableFuture();
            return SharedTimer.failAfter(limit, step);
        }));
    }

    @Override
    public CompletionStage<Void> subscribe(String channel, Consumer<String> messages, Runnable subscribed) {
        return converting(subscriptions.subscribe(channel, messages, subscribed));
    }

    @Override
    public void unsubscribe(String channel) {
        subscriptions.unsubscribe(channel);
    }

    @Override
    public void replaceSilent() {
        topology.callFailed(PING_LIMIT);
    }

    @Override
    public boolean keepsOrder() {
        return true;
    }

    @Override
    public boolean isSingleServer() {
        return topology.isSingleServer();
    }

    @Override
    public boolean isCluster() {
        return topology.isCluster();
    }

    @Override
    public boolean subscribesAtPrimaries() {
        return true;
    }

    @Override
    public String nameInRedis(String name) {
        return name;
    }

    @Override
    public Optional<String> address() {
        return Optional.empty();
    }

    @Override
    public DirectAccess direct() {
        return new LettuceDirectAccess(topology, this);
    }

    @Override
    public void close() {
        subscriptions.close();
        topology.close();
        onClose.run();
    }
}
