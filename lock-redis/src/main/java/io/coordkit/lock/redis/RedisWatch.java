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

    /** A shard that is down must not stop the start. Its markers are asked again later. */
    private static final Duration FIRST_ANSWERS = Duration.ofSeconds(5);

    private static final RedisScript READ = RedisScript.load(RedisWatch.class, "term", "term-read");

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
        Duration left = markers()
                .map(marker -> terms.of(marker).graceLeft())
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
        var _ = SharedTimer.failAfter(SILENCE, calls).whenComplete((answered, failure) -> {
            askLater();
            if (failure instanceof TimeoutException) {
                redis.replaceSilent();
            }
        });
    }

    private Stream<Integer> markers() {
        return IntStream.range(0, terms.markers().size()).boxed();
    }

    /** The result completes when all calls have succeeded or failed. */
    private CompletableFuture<Void> askPrimaries() {
        Collection<List<Integer>> byServer = markers()
                .collect(Collectors.groupingBy(marker -> terms.of(marker).server()))
                .values();
        int position = turn++;
        return all(byServer.stream().map(markers -> askPrimary(markers, position)));
    }

    /**
     * Asks for one marker of a server, each time for another, because a cluster can move single ones. After a change, asks for
     * all of them. A marker whose call fails stays with its old server, so the next turn finds the change again.
     */
    private CompletableFuture<Void> askPrimary(List<Integer> markers, int position) {
        return ask(markers.get(Math.floorMod(position, markers.size())))
                .thenCompose(changed -> changed
                        ? all(markers.stream().map(this::ask)).thenCompose(asked -> reclaim())
                        : CompletableFuture.<Void>completedFuture(null));
    }

    private CompletableFuture<Void> reclaim() {
        return CompletableFuture.completedFuture(reclaim)
                .thenCompose(Supplier::get)
                .exceptionally(closedLibrary -> null);
    }

    /** Returns whether the marker has another term than the known one. A failed call counts as no change. */
    private CompletableFuture<Boolean> ask(int marker) {
        String known = terms.of(marker).id();
        return CompletableFuture.completedFuture(List.of(terms.markers().get(marker)))
                .thenCompose(keys -> READ.run(redis, keys, List.of(known))) // a closed client library throws
                .handle((reply, failure) ->
                        failure == null && !terms.learn(marker, reply).equals(known));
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
