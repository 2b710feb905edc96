package io.coordkit.lock.redlock;

import io.coordkit.internal.concurrent.Threads;
import io.coordkit.redis.internal.ArrivalOrder;
import io.coordkit.redis.internal.ChannelRights;
import io.coordkit.redis.internal.RedisConnection;
import io.coordkit.redis.internal.RedisFailure;
import io.coordkit.redis.internal.RedisScript;
import io.coordkit.redis.internal.ScanPosition;
import io.coordkit.redis.internal.ScanStep;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One of the independent Redis servers that vote for locks, and the calls to it. The methods do not block. Thread-safe.
 */
final class RedlockNode {
    private static final Logger log = LoggerFactory.getLogger(RedlockNode.class);
    private static final String MAX_SKIPPED = "1000";
    private static final ArrivalOrder ARRIVALS = new ArrivalOrder(RedlockKeys.ALL, RedlockKeys.ALL_ARRIVALS);

    private final String label;
    private final NodeConnection connection;
    private final NodeScripts scripts;
    private final List<String> rules;
    private final ChannelRights rights;
    private final AtomicBoolean warnedOfKeys = new AtomicBoolean();
    private final Executor scans = Threads.ofOpener().perTask("coordkit-redis-scan");

    /**
     * @param label the node's name in messages, without user and password
     * @param rules the arguments for the script {@code fitness.lua}: the max TTL and the number of nodes
     */
    RedlockNode(
            String label, NodeConnection connection, NodeScripts scripts, List<String> rules, ChannelRights rights) {
        this.label = label;
        this.connection = connection;
        this.scripts = scripts;
        this.rules = rules;
        this.rights = rights;
    }

    ChannelRights rights() {
        return rights;
    }

    NodeConnection connection() {
        return connection;
    }

    /**
     * Asks the node to vote for a lock request and the value that it proposes.
     *
     * @param yields whether the node only queues the request, even if the lock is free
     */
    CompletableFuture<List<Object>> vote(
            RedlockKeys keys, String candidate, long value, String ttlMillis, boolean yields) {
        List<String> arguments = withRules(candidate, Long.toString(value), ttlMillis, yields ? "1" : "0");
        List<String> all = List.of(RedlockKeys.MARKER, keys.lock(), keys.highWater(), keys.queue(), keys.arrivals());
        return run(redis -> ARRIVALS.explainRefusal(redis, scripts.vote().run(redis, all, arguments)))
                .whenComplete((reply, failure) -> {
                    if (failure != null) {
                        warnIfKeyIsRefused(RedisFailure.reason(failure));
                    }
                });
    }

    /** While the other nodes form a quorum, no caller learns that this node never votes. */
    private void warnIfKeyIsRefused(String reason) {
        if (RedisFailure.isRefusedKey(reason) && !warnedOfKeys.getAndSet(true)) {
            log.warn("Redlock node {} cannot vote: {}", label, reason);
        }
    }

    /** Removes the node's vote if it is for this request and this value. */
    CompletableFuture<List<Object>> withdraw(RedlockKeys keys, String vote) {
        return run(scripts.withdraw(), List.of(keys.lock()), List.of(vote));
    }

    /** Removes the node's vote for a lock request, whatever its value, and wakes the next waiter. */
    CompletableFuture<List<Object>> abandon(RedlockKeys keys, String candidate) {
        List<String> all = List.of(keys.lock(), keys.queue(), keys.arrivals());
        return connection.client().thenCompose(redis -> {
            List<String> arguments = List.of(candidate, redis.nameInRedis(RedlockKeys.CHANNEL_PREFIX), MAX_SKIPPED);
            return ARRIVALS.explainRefusal(redis, scripts.abandon().run(redis, all, arguments))
                    .thenApply(reply -> rights.check(redis, reply));
        });
    }

    /**
     * Renews the node's votes for a batch of lock requests.
     *
     * @param votes selects the requests for which the node should also vote anew, if the lock is free on this node
     */
    CompletableFuture<List<Object>> renew(List<RedlockRequest> batch, Predicate<RedlockRequest> votes) {
        List<String> keys = new ArrayList<>(List.of(RedlockKeys.MARKER));
        List<String> arguments = new ArrayList<>(withRules());
        for (RedlockRequest request : batch) {
            keys.add(request.keys().lock());
            keys.add(request.keys().highWater());
            arguments.add(request.vote());
            arguments.add(request.ttlMillis());
            arguments.add(votes.test(request) ? "1" : "0");
        }
        return run(scripts.renew(), keys, arguments);
    }

    /** Sets how long the node keeps a vote, unless it has already carried out a call with this number or a higher one. */
    CompletableFuture<List<Object>> keep(RedlockKeys keys, String vote, long number, Duration time) {
        return run(
                scripts.keep(),
                List.of(RedlockKeys.MARKER, keys.lock()),
                withRules(vote, Long.toString(number), Long.toString(Math.max(1, time.toMillis()))));
    }

    /** Asks the node to vote for the holder of a lease, if the lock is free on this node. */
    CompletableFuture<List<Object>> restore(RedlockKeys keys, String vote, String ttlMillis) {
        return run(
                scripts.restore(),
                List.of(RedlockKeys.MARKER, keys.lock(), keys.highWater()),
                withRules(vote, ttlMillis));
    }

    /** Returns the node's votes for some locks, to show them to operators. */
    CompletableFuture<List<Object>> status(List<String> names) {
        List<String> keys = names.stream()
                .map(RedlockKeys::of)
                .flatMap(each -> Stream.of(each.lock(), each.queue()))
                .toList();
        return run(scripts.status(), keys, List.of());
    }

    /** Makes the node reject all further renewals of its vote for this lock request. */
    CompletableFuture<List<Object>> revoke(RedlockKeys keys, String candidate, String reason) {
        return run(scripts.revoke(), List.of(keys.lock()), List.of(candidate, reason));
    }

    /** Returns the names of all locks that begin with {@code prefix} and have a vote of this node. */
    CompletableFuture<Set<String>> names(String prefix) {
        return connection
                .client()
                .thenApplyAsync(
                        redis -> RedlockKeys.lockNames(redis.scan(RedlockKeys.locks(prefix)), prefix)
                                .collect(Collectors.toSet()),
                        scans);
    }

    /** Returns some of these names, in place of the keys of the step. */
    CompletableFuture<ScanStep> names(String prefix, ScanPosition from, int count) {
        return connection
                .client()
                .thenCompose(redis -> redis.scan(RedlockKeys.locks(prefix), from, count))
                .thenApply(step -> new ScanStep(
                        RedlockKeys.lockNames(step.keys().stream(), prefix).toList(), step.next()));
    }

    private List<String> withRules(String... more) {
        List<String> arguments = new ArrayList<>(rules);
        arguments.addAll(List.of(more));
        return arguments;
    }

    private CompletableFuture<List<Object>> run(RedisScript script, List<String> keys, List<String> arguments) {
        return run(redis -> script.run(redis, keys, arguments));
    }

    private CompletableFuture<List<Object>> run(Function<RedisConnection, CompletionStage<List<Object>>> call) {
        CompletableFuture<RedisConnection> client = connection.client();
        if (client.isCompletedExceptionally()) {
            return client.thenApply(never -> List.of());
        }
        return call.apply(client.join()).toCompletableFuture();
    }

    /** The node's address, without user and password. */
    @Override
    public String toString() {
        return label;
    }
}
