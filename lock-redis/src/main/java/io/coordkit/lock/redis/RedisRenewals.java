package io.coordkit.lock.redis;

import io.coordkit.BackendUnreachableException;
import io.coordkit.internal.concurrent.SharedTimer;
import io.coordkit.lock.spi.Renewal;
import io.coordkit.redis.internal.AcknowledgedCalls.Result;
import io.coordkit.redis.internal.RedisScript;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Renews held locks in batches. One call to Redis renews up to 500 locks of the same kind and bucket. A bucket is a
 * group of lock names that share a cluster slot. After a restart or failover, a renewal also reclaims its lock; see
 * {@link RedisTerms}. Thread-safe.
 */
final class RedisRenewals {
    private static final int MAX_PER_CALL = 500;

    private final ReplicaAcks acks;
    private final RedisTerms terms;
    private final Set<RedisRequest> held = ConcurrentHashMap.newKeySet();
    /** Locks that stay taken only for their minimum time. */
    private final Set<RedisRequest> released = ConcurrentHashMap.newKeySet();

    private final AtomicBoolean reclaimsReleased = new AtomicBoolean();

    RedisRenewals(ReplicaAcks acks, RedisTerms terms) {
        this.acks = acks;
        this.terms = terms;
    }

    /** Locks that one call can renew. */
    private record Group(int bucket, RedisScript renewal, Duration ttl, String term) {}

    /** Notes that a request has its lock. */
    void add(RedisRequest request) {
        held.add(request);
    }

    /** Notes that only the minimum time of a lock is left. */
    void release(RedisRequest request) {
        if (held.remove(request)) {
            released.add(request);
        }
    }

    void remove(RedisRequest request) {
        if (!held.remove(request)) {
            released.remove(request);
        }
    }

    /**
     * Renews the locks of earlier terms now, and tells their holders of a loss. The result completes when the calls for
     * running jobs have succeeded or failed. A lock whose call fails keeps its term, and so is renewed again the next time.
     */
    CompletableFuture<Void> reclaim() {
        return reclaim(ofEarlierTerms(held).toList()).thenRun(() -> {
            if (reclaimsReleased.compareAndSet(false, true)) {
                reclaimNext(ofEarlierTerms(released).toList(), 0);
            }
        });
    }

    private Stream<RedisRequest> ofEarlierTerms(Set<RedisRequest> requests) {
        return requests.stream()
                .filter(request ->
                        !request.term().equals(terms.of(request.keys()).id()));
    }

    /** There may be very many released locks, and each takes a call. Small portions leave room for running jobs. */
    private void reclaimNext(List<RedisRequest> due, int from) {
        if (from >= due.size()) {
            reclaimsReleased.set(false);
            return;
        }
        List<RedisRequest> portion = due.subList(from, Math.min(due.size(), from + MAX_PER_CALL));
        var _ = CompletableFuture.completedFuture(
                        portion.stream().filter(released::contains).toList())
                .thenCompose(this::reclaim) // a client library may throw
                .whenComplete((done, failure) ->
                        SharedTimer.after(Duration.ZERO, () -> reclaimNext(due, from + MAX_PER_CALL)));
    }

    private CompletableFuture<Void> reclaim(List<RedisRequest> due) {
        List<CompletionStage<Renewal>> renewals = renew(due);
        return CompletableFuture.allOf(IntStream.range(0, due.size())
                .mapToObj(i -> renewals.get(i).handle((renewal, failure) -> {
                    if (renewal instanceof Renewal.Gone gone) {
                        remove(due.get(i));
                        due.get(i).lost(gone.reason());
                    }
                    return renewal;
                }))
                .map(CompletionStage::toCompletableFuture)
                .toArray(CompletableFuture<?>[]::new));
    }

    /** Returns one stage for each request, in the given order. */
    List<CompletionStage<Renewal>> renew(List<RedisRequest> due) {
        Map<RedisRequest, CompletionStage<Renewal>> renewals = new HashMap<>();
        due.stream()
                .collect(Collectors.groupingBy(request ->
                        new Group(request.keys().bucketNumber(), request.renewal(), request.ttl(), request.term())))
                .forEach((group, requests) -> {
                    for (int from = 0; from < requests.size(); from += MAX_PER_CALL) {
                        int to = Math.min(requests.size(), from + MAX_PER_CALL);
                        renewBatch(group, requests.subList(from, to), renewals);
                    }
                });
        return due.stream().map(renewals::get).toList();
    }

    private void renewBatch(
            Group group, List<RedisRequest> batch, Map<RedisRequest, CompletionStage<Renewal>> renewals) {
        List<String> keys = new ArrayList<>();
        List<String> arguments = new ArrayList<>();
        arguments.add(Long.toString(group.ttl().toMillis()));
        batch.forEach(request -> {
            keys.addAll(request.renewalKeys());
            arguments.add(request.holder());
        });
        RedisKeys bucket = batch.get(0).keys();
        keys.addAll(List.of(bucket.highWater(), terms.markerOf(bucket)));
        arguments.addAll(List.of(Long.toString(terms.gracePeriod().toMillis()), group.term()));
        CompletionStage<Result> call = acks.run(group.renewal(), keys, arguments);
        for (int i = 0; i < batch.size(); i++) {
            RedisRequest request = batch.get(i);
            int index = i;
            renewals.put(request, call.thenCompose(result -> {
                String term = terms.learn(terms.numberOf(bucket), result.reply());
                if (!term.equals(group.term())) {
                    request.releaseAgainIfEnded();
                }
                Renewal renewal = renewal(result, index, group.ttl());
                return renewal instanceof Renewal.Extended
                        ? request.renewedIn(term, renewal)
                        : CompletableFuture.completedStage(renewal);
            }));
        }
    }

    /**
     * Converts one answer of a script. A loss needs no acknowledgement.
     *
     * @throws BackendUnreachableException if the primary has prolonged the lock, but too few replicas have
     */
    static Renewal renewal(Result result, int index, Duration ttl) {
        Renewal renewal = renewal(result.reply().get(index), ttl);
        if (renewal instanceof Renewal.Extended && result.unacknowledged().isPresent()) {
            throw ReplicaAcks.failure(result.unacknowledged().get());
        }
        return renewal;
    }

    /** Converts the answer of a script that renews a lock or sets its lease. */
    static Renewal renewal(Object answer, Duration ttl) {
        if (answer instanceof String reason) {
            return new Renewal.Gone("it was released by force: " + reason);
        }
        return switch (((Number) answer).intValue()) {
            case 1 -> new Renewal.Extended(ttl);
            case 2 -> new Renewal.Gone("Redis has another holder for it");
            default ->
                new Renewal.Gone(
                        "its key is gone from Redis: expired, deleted, evicted, or lost in a restart or failover");
        };
    }
}
