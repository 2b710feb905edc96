package io.coordkit.lock.redis;

import io.coordkit.internal.concurrent.SharedTimer;
import io.coordkit.internal.logging.LogText;
import io.coordkit.redis.internal.RedisConnection;
import io.coordkit.redis.internal.RedisScript;
import java.time.Duration;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Asks each primary for its term twice a second, and has this client's locks reclaimed after a change; see
 * {@link RedisTerms}. An idle client asks too. Otherwise the grace period would begin only with the next request for a
 * lock, and a new client could take an empty server for one that was never used. Thread-safe.
 */
final class RedisWatch {
    private static final Logger log = LoggerFactory.getLogger(RedisWatch.class);
    private static final Duration INTERVAL = Duration.ofMillis(500);

    /** A client library takes much longer than the grace period to give up a connection to a host that is gone. */
    private static final Duration SILENCE = Duration.ofSeconds(1);

    /** A shard that is down must not stop the start. Its buckets are asked again later. */
    private static final Duration FIRST_ANSWERS = Duration.ofSeconds(5);

    private final RedisScript read = RedisScript.load(RedisWatch.class, "term", "term-read");
    private final RedisConnection redis;
    private final RedisTerms terms;
    private final Supplier<CompletableFuture<Void>> reclaim;
    private int turn;
    private @Nullable Future<?> next;
    private boolean closed;

    /** @param reclaim renews the locks of earlier terms */
    RedisWatch(RedisConnection redis, RedisTerms terms, Supplier<CompletableFuture<Void>> reclaim) {
        this.redis = redis;
        this.terms = terms;
        this.reclaim = reclaim;
    }

    /** Learns all terms, and waits for the end of a grace period, so that a program's first try for a lock works. */
    void start() {
        SharedTimer.completeAfter(FIRST_ANSWERS, null, askPrimaries()).join();
        askLater();
        Duration left = buckets()
                .map(bucket -> terms.of(bucket).graceLeft())
                .max(Comparator.naturalOrder())
                .orElseThrow();
        if (!left.isZero()) {
            log.info(
                    "Redis has restarted or failed over. Waiting {}, so that running jobs can reclaim their locks",
                    LogText.duration(left));
            SharedTimer.completeAfter(left, null, new CompletableFuture<>()).join();
        }
    }

    private synchronized void askLater() {
        if (!closed) {
            next = SharedTimer.cancellable(INTERVAL, this::askAndRepeat);
        }
    }

    private void askAndRepeat() {
        // Also without a change, because a reclaim may have failed, or a request may have found the change first.
        CompletableFuture<Void> calls = CompletableFuture.allOf(askPrimaries(), reclaim());
        var unused = SharedTimer.failAfter(SILENCE, calls).whenComplete((answered, failure) -> {
            askLater();
            if (failure instanceof TimeoutException) {
                redis.replaceSilent();
            }
        });
    }

    private static Stream<Integer> buckets() {
        return IntStream.range(0, RedisKeys.BUCKETS).boxed();
    }

    /** The result completes when all calls have succeeded or failed. */
    private CompletableFuture<Void> askPrimaries() {
        Collection<List<Integer>> byServer = buckets()
                .collect(Collectors.groupingBy(bucket -> terms.of(bucket).server()))
                .values();
        int position = turn++;
        return all(byServer.stream().map(buckets -> askPrimary(buckets, position)));
    }

    /**
     * Asks for one bucket of a server, each time for another, because single buckets can move. After a change, asks for
     * all of them. A bucket whose call fails stays with its old server, so the next turn finds the change again.
     */
    private CompletableFuture<Void> askPrimary(List<Integer> buckets, int position) {
        return ask(buckets.get(Math.floorMod(position, buckets.size())))
                .thenCompose(changed -> changed
                        ? all(buckets.stream().map(this::ask)).thenCompose(asked -> reclaim())
                        : CompletableFuture.<Void>completedFuture(null));
    }

    private CompletableFuture<Void> reclaim() {
        return CompletableFuture.completedFuture(reclaim)
                .thenCompose(Supplier::get)
                .exceptionally(closedLibrary -> null);
    }

    /** Returns whether the bucket has another term than the known one. A failed call counts as no change. */
    private CompletableFuture<Boolean> ask(int bucket) {
        String known = terms.of(bucket).id();
        return CompletableFuture.completedFuture(List.of(RedisKeys.marker(bucket)))
                .thenCompose(marker -> read.run(redis, marker, List.of(known))) // a closed client library throws
                .handle((reply, failure) ->
                        failure == null && !terms.learn(bucket, reply).equals(known));
    }

    private static CompletableFuture<Void> all(Stream<? extends CompletableFuture<?>> calls) {
        return CompletableFuture.allOf(calls.toArray(CompletableFuture<?>[]::new));
    }

    synchronized void close() {
        closed = true;
        if (next != null) {
            next.cancel(false);
        }
    }
}
