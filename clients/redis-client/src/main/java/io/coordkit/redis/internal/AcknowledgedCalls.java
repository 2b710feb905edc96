package io.coordkit.redis.internal;

import io.coordkit.BackendUnreachableException;
import io.coordkit.internal.concurrent.SharedTimer;
import io.coordkit.redis.internal.RedisConnection.ScriptForm;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Runs scripts, and waits until replicas have acknowledged their writes. Thread-safe.
 *
 * <p>{@code WAIT} covers only the earlier writes of its own socket. On a new socket, or after a script that wrote
 * nothing, it succeeds at once. So each script must write, and a script counts as acknowledged only if it shared its
 * socket with the {@code WAIT}. After a reconnect or a redirect, both are sent again.
 *
 * <p>{@code WAIT} also blocks all later commands of its socket. So each primary gets a separate connection, which has
 * one batch at a time: all scripts that have arrived during the last batch, followed by one {@code WAIT}.
 */
public final class AcknowledgedCalls {
    /** In place of a number of replicas: those that are connected. Each batch counts them, which takes a round trip. */
    public static final int CONNECTED = Integer.MAX_VALUE;

    /** How long a batch waits for the replicas, unless a test sets another time. */
    public static final Duration REPLICA_TIMEOUT = Duration.ofMillis(500);

    private static final Duration CLOSE_WAIT = Duration.ofSeconds(2);
    private static final int MAX_PER_BATCH = 1_000;
    /** Enough for a lost connection, a redirect and an unknown script in a row. */
    private static final int MAX_RETRIES = 3;

    private static final Pattern REDIRECT = Pattern.compile("(MOVED|ASK) (?:\\d+ )?(\\S+:\\d+)");

    private final RedisScript countReplicas = RedisScript.load(AcknowledgedCalls.class, "count-replicas");
    private final RedisConnection redis;
    private final DirectAccess access;
    private final int replicas;
    private final Supplier<Duration> replicaTimeout;
    private final Map<String, Primary> primaries = new ConcurrentHashMap<>();
    private volatile boolean closed;

    /**
     * The outcome of a script that the primary has run.
     *
     * @param unacknowledged why a failover may still lose the script's writes; empty if enough replicas have them
     */
    public record Result(List<Object> reply, Optional<String> unacknowledged) {}

    /**
     * @param replicas how many replicas must acknowledge each script, or {@link #CONNECTED}
     * @param replicaTimeout how long the next batch waits for the replicas
     * @throws io.coordkit.ConfigurationException if the client library cannot open separate connections
     */
    public AcknowledgedCalls(RedisConnection redis, int replicas, Supplier<Duration> replicaTimeout) {
        this.redis = redis;
        this.access = redis.direct();
        this.replicas = replicas;
        this.replicaTimeout = replicaTimeout;
    }

    /** Runs a script on the primary that stores the first key. Fails like {@link RedisConnection#eval}. */
    public CompletionStage<Result> run(RedisScript script, List<String> keys, List<String> arguments) {
        Call call = new Call(script, keys.stream().map(redis::nameInRedis).toList(), arguments);
        route(call);
        return call.result;
    }

    private void route(Call call) {
        call.asking = false;
        try {
            primary(access.primaryOf(call.keys.get(0))).add(call);
        } catch (RuntimeException e) { // a closed client library throws too
            call.result.completeExceptionally(unreachable(e));
        }
    }

    private Primary primary(String name) {
        return primaries.computeIfAbsent(name, Primary::new);
    }

    /**
     * Closes the separate connections. Later calls fail. Waits a moment for them, because Lettuce warns of a connection
     * that is still closing when its client shuts down.
     */
    public void close() {
        closed = true;
        CompletableFuture<?>[] closing = primaries.values().stream()
                .flatMap(primary -> primary.detach().stream())
                .map(connection -> connection.close().toCompletableFuture())
                .toArray(CompletableFuture<?>[]::new);
        SharedTimer.failAfter(CLOSE_WAIT, CompletableFuture.allOf(closing))
                .exceptionally(failure -> null)
                .join();
    }

    /** One script with its retries. Only one batch at a time uses it. */
    private static final class Call {
        final RedisScript script;
        final List<String> keys;
        final List<String> arguments;
        final CompletableFuture<Result> result = new CompletableFuture<>();
        ScriptForm form = ScriptForm.DIGEST;
        boolean asking;
        int retries;

        Call(RedisScript script, List<String> keys, List<String> arguments) {
            this.script = script;
            this.keys = keys;
            this.arguments = arguments;
        }

        CompletableFuture<List<Object>> send(DirectConnection connection) {
            if (asking) {
                connection.asking();
            }
            return connection.eval(form, script.in(form), keys, arguments).toCompletableFuture();
        }

        boolean mayRetry() {
            return retries++ < MAX_RETRIES;
        }
    }

    /** The connection to one primary, and the calls that wait for its next batch. */
    private final class Primary {
        private final String name;
        private final Queue<Call> waiting = new ArrayDeque<>();
        private boolean busy;
        private volatile @Nullable DirectConnection connection;

        Primary(String name) {
            this.name = name;
        }

        void add(Call call) {
            synchronized (this) {
                waiting.add(call);
                if (busy) {
                    return;
                }
                busy = true;
            }
            sendBatch();
        }

        private void sendBatch() {
            List<Call> batch = new ArrayList<>();
            synchronized (this) {
                while (batch.size() < MAX_PER_BATCH && !waiting.isEmpty()) {
                    batch.add(waiting.remove());
                }
                busy = !batch.isEmpty();
            }
            if (batch.isEmpty()) {
                return;
            }
            var _ = connected().thenCompose(open -> send(open, batch)).whenComplete((done, failure) -> {
                if (failure != null) {
                    disconnect();
                    batch.forEach(call -> call.result.completeExceptionally(unreachable(failure)));
                }
                sendBatch();
            });
        }

        private CompletionStage<DirectConnection> connected() {
            DirectConnection current = connection;
            if (current != null && current.isIntact()) {
                return CompletableFuture.completedStage(current);
            }
            disconnect();
            if (closed) {
                return CompletableFuture.failedStage(new IllegalStateException("the connection to Redis is closed"));
            }
            return access.connect(name).thenApply(opened -> {
                connection = opened;
                if (closed) {
                    disconnect();
                }
                return opened;
            });
        }

        private CompletionStage<?> send(DirectConnection open, List<Call> batch) {
            Duration timeout = replicaTimeout.get();
            List<CompletableFuture<List<Object>>> replies =
                    batch.stream().map(call -> call.send(open)).toList();
            CompletionStage<Optional<String>> acknowledged = required(open, batch.get(0))
                    .thenCompose(required -> open.awaitReplicas(required, timeout)
                            .thenApply(count -> unacknowledged(count, required, timeout)));
            return SharedTimer.failAfter(DirectConnection.answerLimit(timeout), acknowledged.toCompletableFuture())
                    .handle((missing, failure) -> {
                        boolean intact = open.isIntact();
                        if (failure != null) { // for example, the server is silent or has become a replica
                            disconnect();
                        }
                        Optional<String> unacknowledged =
                                failure == null ? missing : Optional.of(RedisFailure.reason(failure));
                        for (int i = 0; i < batch.size(); i++) {
                            if (intact) {
                                finish(batch.get(i), replies.get(i), unacknowledged);
                            } else {
                                reconnect(batch.get(i));
                            }
                        }
                        return batch;
                    });
        }

        /** @param any a call of the batch, whose keys belong to this primary */
        private CompletionStage<Integer> required(DirectConnection open, Call any) {
            if (replicas != CONNECTED) {
                return CompletableFuture.completedStage(replicas);
            }
            Call count = new Call(countReplicas, any.keys.subList(0, 1), List.of());
            count.form = ScriptForm.TEXT;
            count.asking = any.asking;
            return count.send(open).thenApply(reply -> ((Number) reply.get(0)).intValue());
        }

        private void reconnect(Call call) {
            if (call.mayRetry()) {
                route(call);
            } else {
                call.result.completeExceptionally(
                        new BackendUnreachableException("the connection was closed before the answer", null));
            }
        }

        /** The reply precedes the answer to {@code WAIT}, so it is missing only if the server is silent. */
        private void finish(Call call, CompletableFuture<List<Object>> reply, Optional<String> unacknowledged) {
            reply.completeExceptionally(new BackendUnreachableException(RedisFailure.SILENCE, null));
            var _ = reply.whenComplete((values, failure) -> {
                if (failure == null) {
                    call.result.complete(new Result(values, unacknowledged));
                } else if (!call.mayRetry() || !retry(call, failure)) {
                    call.result.completeExceptionally(failure);
                }
            });
        }

        /** Sends a script again that the server has declined to run. Returns false after any other failure. */
        private boolean retry(Call call, Throwable failure) {
            Matcher redirect = REDIRECT.matcher(RedisFailure.reason(failure));
            if (redirect.matches()) {
                call.asking = redirect.group(1).equals("ASK");
                primary(redirect.group(2)).add(call);
            } else if (RedisFailure.isUnknownScript(failure)) {
                call.form = ScriptForm.TEXT;
                add(call);
            } else if (RedisFailure.isFromReplica(failure)) {
                route(call);
            } else {
                return false;
            }
            return true;
        }

        private void disconnect() {
            detach().ifPresent(DirectConnection::close);
        }

        Optional<DirectConnection> detach() {
            DirectConnection current = connection;
            connection = null;
            return Optional.ofNullable(current);
        }
    }

    private static Optional<String> unacknowledged(long count, int required, Duration timeout) {
        return count >= required
                ? Optional.empty()
                : Optional.of(
                        count + " of " + required + " required replicas answered within " + timeout.toMillis() + " ms");
    }

    private static BackendUnreachableException unreachable(Throwable failure) {
        return new BackendUnreachableException(RedisFailure.reason(failure), failure);
    }
}
