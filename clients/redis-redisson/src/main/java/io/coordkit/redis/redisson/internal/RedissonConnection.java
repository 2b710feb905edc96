package io.coordkit.redis.redisson.internal;

import io.coordkit.ConfigurationException;
import io.coordkit.internal.concurrent.Threads;
import io.coordkit.redis.internal.DirectAccess;
import io.coordkit.redis.internal.RedisConnection;
import io.coordkit.redis.internal.RedisFailure;
import io.coordkit.redis.internal.RedisInfo;
import io.coordkit.redis.internal.ReplicaReconnects;
import io.coordkit.redis.internal.ScanPosition;
import io.coordkit.redis.internal.ScanStep;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.redisson.Redisson;
import org.redisson.api.RScript;
import org.redisson.api.RTopic;
import org.redisson.api.RedissonClient;
import org.redisson.api.listener.BaseStatusListener;
import org.redisson.api.options.KeysScanOptions;
import org.redisson.api.redisnode.RedisNode.InfoSection;
import org.redisson.api.redisnode.RedisNodeAsync;
import org.redisson.api.redisnode.RedisNodes;
import org.redisson.client.codec.StringCodec;
import org.redisson.config.Config;
import org.redisson.config.SubscriptionMode;

/** Calls Redis through a Redisson client. Thread-safe. */
public final class RedissonConnection implements RedisConnection {
    private static final int KEYS_PER_SCAN = 1_000;
    private static final Pattern CREDENTIALS = Pattern.compile("//.*@");

    private final RedissonClient redisson;
    private final boolean owned;
    private final RedissonReconnects reconnects;
    private final ReplicaReconnects afterReplica;
    private final Optional<RedissonPipeline> pipeline;
    private final Executor scans = Threads.ofOpener().perTask("coordkit-redis-scan");

    private RedissonConnection(RedissonClient redisson, boolean owned) {
        this.redisson = redisson;
        this.owned = owned;
        this.reconnects = new RedissonReconnects(redisson);
        this.afterReplica = new ReplicaReconnects(reconnects::leaveReplica);
        this.pipeline = RedissonPipeline.of(redisson);
    }

    /** Uses the caller's own Redisson client, which the caller closes. */
    public static RedissonConnection using(RedissonClient redisson) {
        RedissonVersion.requireSupported();
        return new RedissonConnection(redisson, false);
    }

    /** Uses a client that {@link OwnRedisson} has created, and closes it with this connection. */
    static RedissonConnection owning(RedissonClient redisson) {
        return new RedissonConnection(redisson, true);
    }

    @Override
    public CompletionStage<List<Object>> eval(
            ScriptForm form, String script, List<String> keys, List<String> arguments) {
        if (form == ScriptForm.TEXT || pipeline.isEmpty()) {
            return evalInPool(form, script, keys, arguments);
        }
        ReplicaReconnects.Reconnect reconnect = afterReplica.next();
        Optional<CompletionStage<List<Object>>> sent;
        try {
            sent = pipeline.get().send(script, keys, arguments);
        } catch (RuntimeException e) {
            return CompletableFuture.failedStage(RedissonFailure.converted(e));
        }
        if (sent.isEmpty()) {
            return evalInPool(form, script, keys, arguments);
        }
        return sent.get().exceptionallyCompose(failure -> {
            if (RedisFailure.isUnknownScript(failure)) {
                return CompletableFuture.failedStage(RedissonFailure.converted(failure));
            }
            if (RedisFailure.isFromReplica(failure)) { // Redisson would retry some refusals for seconds, at that server
                return reconnect.demand().thenCompose(left -> evalInPool(form, script, keys, arguments));
            }
            replaceIfSilent(failure);
            return evalInPool(form, script, keys, arguments);
        });
    }

    /** Makes an ordinary call. Redisson waits for a connection, follows redirects, and retries the call if needed. */
    private CompletionStage<List<Object>> evalInPool(
            ScriptForm form, String script, List<String> keys, List<String> arguments) {
        RScript scripts = redisson.getScript(StringCodec.INSTANCE);
        List<Object> keyObjects = List.copyOf(keys);
        Object[] values = arguments.toArray();
        Supplier<CompletionStage<List<Object>>> call = () -> switch (form) {
            case TEXT -> scripts.evalAsync(RScript.Mode.READ_WRITE, script, RedissonVersion.LIST, keyObjects, values);
            case DIGEST ->
                scripts.evalShaAsync(RScript.Mode.READ_WRITE, script, RedissonVersion.LIST, keyObjects, values);
        };
        ReplicaReconnects.Reconnect reconnect = afterReplica.next();
        return converting(call).exceptionallyCompose(failure -> {
            if (RedisFailure.isFromReplica(failure)) {
                return reconnect.demand().thenCompose(left -> converting(call));
            }
            replaceIfSilent(failure);
            return CompletableFuture.failedStage(failure);
        });
    }

    private void replaceIfSilent(Throwable failure) {
        if (owned && RedissonFailure.isTimeout(failure)) {
            replaceSilent();
        }
    }

    @Override
    public void replaceSilent() {
        if (owned) {
            reconnects.replaceSilent();
        } else {
            reconnects.replaceSilentUnlessInUse(() -> pipeline.stream().flatMap(RedissonPipeline::borrowed));
        }
    }

    /** Makes a call, and converts its failure. A closed Redisson client throws exceptions instead. */
    static <T> CompletionStage<T> converting(Supplier<CompletionStage<T>> call) {
        CompletionStage<T> answer;
        try {
            answer = call.get();
        } catch (RuntimeException e) {
            answer = CompletableFuture.failedStage(e);
        }
        return answer.exceptionallyCompose(
                failure -> CompletableFuture.failedStage(RedissonFailure.converted(failure)));
    }

    @Override
    public CompletionStage<List<RedisInfo>> infoOfPrimaries() {
        return ofPrimaries(primary ->
                info(primary, InfoSection.SERVER).thenCombine(info(primary, InfoSection.MEMORY), RedisInfo::with));
    }

    @Override
    public CompletionStage<List<RedisInfo>> reportOfPrimaries(String setting) {
        return ofPrimaries(primary -> info(primary, InfoSection.DEFAULT)
                .thenCombine(unlessRefused(primary.getConfigAsync(setting)), RedisInfo::with));
    }

    private CompletionStage<List<RedisInfo>> ofPrimaries(
            Function<RedisNodeAsync, CompletionStage<RedisInfo>> question) {
        return converting(() -> {
            List<CompletableFuture<RedisInfo>> infos = new ArrayList<>();
            for (RedisNodeAsync primary : primaries()) {
                infos.add(question.apply(primary).toCompletableFuture());
            }
            return CompletableFuture.allOf(infos.toArray(CompletableFuture<?>[]::new))
                    .thenApply(
                            done -> infos.stream().map(CompletableFuture::join).toList());
        });
    }

    private Collection<? extends RedisNodeAsync> primaries() {
        if (isCluster()) {
            return redisson.getRedisNodes(RedisNodes.CLUSTER).getMasters();
        }
        if (redisson.getConfig().isSentinelConfig()) {
            return List.of(
                    redisson.getRedisNodes(RedisNodes.SENTINEL_MASTER_SLAVE).getMaster());
        }
        return List.of(redisson.getRedisNodes(RedisNodes.MASTER_SLAVE).getMaster());
    }

    private static CompletionStage<RedisInfo> info(RedisNodeAsync primary, InfoSection section) {
        return unlessRefused(primary.infoAsync(section));
    }

    private static CompletionStage<RedisInfo> unlessRefused(CompletionStage<Map<String, String>> answer) {
        return answer.exceptionallyCompose(failure -> RedisFailure.isRefusedCommand(RedissonFailure.reason(failure))
                        ? CompletableFuture.completedStage(Map.of())
                        : CompletableFuture.failedStage(failure))
                .thenApply(RedisInfo::new);
    }

    @Override
    public Stream<String> scan(String pattern) {
        return redisson.getKeys()
                .getKeysStream(KeysScanOptions.defaults().pattern(pattern).chunkSize(KEYS_PER_SCAN));
    }

    /** A wrapper around Redisson has no cursor, so it returns all keys in one step. */
    @Override
    public CompletionStage<ScanStep> scan(String pattern, ScanPosition from, int count) {
        return converting(() -> {
            if (!(redisson instanceof Redisson direct)) {
                return CompletableFuture.supplyAsync(
                        () -> new ScanStep(scan(pattern).toList(), ""), scans);
            }
            String mapped = nameInRedis(pattern);
            return RedissonScan.step(direct, mapped, from, count)
                    .thenApply(step -> step.withoutPrefix(mapped.length() - pattern.length()));
        });
    }

    @Override
    public CompletionStage<Void> subscribe(String channel, Consumer<String> messages, Runnable subscribed) {
        RTopic topic = topic(channel);
        return converting(() -> topic.addListenerAsync(String.class, (name, message) -> messages.accept(message))
                .thenCompose(id -> topic.addListenerAsync(new BaseStatusListener() {
                    @Override
                    public void onSubscribe(String name) {
                        subscribed.run();
                    }
                }))
                .thenAccept(id -> {}));
    }

    @Override
    public void unsubscribe(String channel) {
        var _ = topic(channel).removeAllListenersAsync();
    }

    private RTopic topic(String channel) {
        return redisson.getTopic(channel, StringCodec.INSTANCE);
    }

    @Override
    public boolean keepsOrder() {
        return pipeline.isPresent();
    }

    @Override
    public boolean isSingleServer() {
        return redisson.getConfig().isSingleConfig();
    }

    @Override
    public boolean isCluster() {
        return redisson.getConfig().isClusterConfig();
    }

    @Override
    public boolean subscribesAtPrimaries() {
        Config config = redisson.getConfig();
        if (config.isSentinelConfig()) {
            return config.useSentinelServers().getSubscriptionMode() == SubscriptionMode.MASTER;
        }
        if (config.isClusterConfig()) {
            return config.useClusterServers().getSubscriptionMode() == SubscriptionMode.MASTER;
        }
        return config.isSingleConfig();
    }

    /** Redisson shows the name after its NameMapper only for channels. Keys have the same mapper. */
    @Override
    public String nameInRedis(String name) {
        return topic(name).getChannelNames().get(0);
    }

    @Override
    public Optional<String> address() {
        return isSingleServer()
                ? Optional.of(CREDENTIALS
                        .matcher(redisson.getConfig().useSingleServer().getAddress())
                        .replaceFirst("//"))
                : Optional.empty();
    }

    @Override
    public DirectAccess direct() {
        if (redisson instanceof Redisson unwrapped) {
            return new RedissonDirectAccess(unwrapped);
        }
        throw new ConfigurationException("replica-acks cannot open its connections through a wrapper of Redisson, "
                + redisson.getClass().getName() + ". Pass the client that Redisson.create has returned, or a URI");
    }

    @Override
    public void close() {
        if (owned) {
            OwnRedisson.close(redisson);
        }
    }
}
