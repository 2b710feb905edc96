package io.coordkit.redis.internal;

import io.coordkit.config.internal.KeyPrefix;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * Puts the setting {@code key-prefix} before all keys and channels of a connection. If the client library also changes
 * names, it gets them with the prefix. The prefix has no braces, so each key stays in its cluster slot. Thread-safe.
 */
public final class PrefixedConnection implements RedisConnection {
    private final RedisConnection redis;
    private final KeyPrefix prefix;

    private PrefixedConnection(RedisConnection redis, KeyPrefix prefix) {
        this.redis = redis;
        this.prefix = prefix;
    }

    /** Returns a view of the connection, or the connection itself if there is no prefix. Closing the view closes it. */
    public static RedisConnection of(RedisConnection redis, KeyPrefix prefix) {
        return prefix.name().isEmpty() ? redis : new PrefixedConnection(redis, prefix);
    }

    @Override
    public CompletionStage<List<Object>> eval(
            ScriptForm form, String script, List<String> keys, List<String> arguments) {
        return redis.eval(form, script, keys.stream().map(prefix::key).toList(), arguments);
    }

    @Override
    public Stream<String> scan(String pattern) {
        int length = prefix.key("").length();
        return redis.scan(prefix.key(pattern)).map(key -> key.substring(length));
    }

    @Override
    public CompletionStage<ScanStep> scan(String pattern, ScanPosition from, int count) {
        return redis.scan(prefix.key(pattern), from, count)
                .thenApply(step -> step.withoutPrefix(prefix.key("").length()));
    }

    @Override
    public CompletionStage<Void> subscribe(String channel, Consumer<String> messages, Runnable subscribed) {
        return redis.subscribe(prefix.key(channel), messages, subscribed);
    }

    @Override
    public void unsubscribe(String channel) {
        redis.unsubscribe(prefix.key(channel));
    }

    @Override
    public String nameInRedis(String name) {
        return redis.nameInRedis(prefix.key(name));
    }

    @Override
    public CompletionStage<List<RedisInfo>> infoOfPrimaries() {
        return redis.infoOfPrimaries();
    }

    @Override
    public CompletionStage<List<RedisInfo>> reportOfPrimaries(String setting) {
        return redis.reportOfPrimaries(setting);
    }

    @Override
    public void replaceSilent() {
        redis.replaceSilent();
    }

    @Override
    public boolean keepsOrder() {
        return redis.keepsOrder();
    }

    @Override
    public boolean isSingleServer() {
        return redis.isSingleServer();
    }

    @Override
    public boolean isCluster() {
        return redis.isCluster();
    }

    @Override
    public boolean subscribesAtPrimaries() {
        return redis.subscribesAtPrimaries();
    }

    @Override
    public Optional<String> address() {
        return redis.address();
    }

    @Override
    public DirectAccess direct() {
        return redis.direct();
    }

    @Override
    public void close() {
        redis.close();
    }
}
