package io.coordkit.lock.redis;

import io.coordkit.BackendUnreachableException;
import io.coordkit.lock.spi.Candidacy;
import io.coordkit.lock.spi.Renewal;
import io.coordkit.redis.internal.AcknowledgedCalls.Result;
import io.coordkit.redis.internal.RedisScript;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.Collectors;

/**
 * Renews held locks in batches. One call to Redis renews up to 500 locks of the same kind and bucket. A bucket is a
 * group of lock names that share a cluster slot. Immutable.
 */
final class RedisRenewals {
    private static final int MAX_PER_CALL = 500;

    private final RedisLockBackend backend;

    RedisRenewals(RedisLockBackend backend) {
        this.backend = backend;
    }

    /** Locks with the same bucket and the same script, which one call can renew. */
    private record Group(String bucket, RedisScript renewal) {}

    List<CompletionStage<Renewal>> renew(List<Candidacy> due) {
        Map<Candidacy, CompletableFuture<Renewal>> promises = new HashMap<>();
        due.forEach(each -> promises.put(each, new CompletableFuture<>()));
        due.stream()
                .map(RedisRequest.class::cast)
                .collect(Collectors.groupingBy(
                        request -> new Group(request.keys().bucket(), request.renewal())))
                .forEach((group, requests) -> {
                    for (int from = 0; from < requests.size(); from += MAX_PER_CALL) {
                        int to = Math.min(requests.size(), from + MAX_PER_CALL);
                        renewBatch(group, requests.subList(from, to), promises);
                    }
                });
        List<CompletionStage<Renewal>> inOrder = new ArrayList<>(due.size());
        due.forEach(each -> inOrder.add(promises.get(each)));
        return inOrder;
    }

    private void renewBatch(
            Group group, List<RedisRequest> batch, Map<Candidacy, CompletableFuture<Renewal>> promises) {
        Duration ttl = batch.get(0).ttl();
        List<String> keys = new ArrayList<>();
        List<String> arguments = new ArrayList<>();
        arguments.add(Long.toString(ttl.toMillis()));
        batch.forEach(request -> {
            keys.addAll(request.renewalKeys());
            arguments.add(request.holder());
        });
        var unused = backend.acks().run(group.renewal(), keys, arguments).whenComplete((result, failure) -> {
            for (int i = 0; i < batch.size(); i++) {
                CompletableFuture<Renewal> promise = promises.get(batch.get(i));
                if (promise == null) {
                    continue;
                }
                if (failure != null) {
                    promise.completeExceptionally(failure);
                    continue;
                }
                try {
                    promise.complete(renewal(result, i, ttl));
                } catch (BackendUnreachableException e) {
                    promise.completeExceptionally(e);
                }
            }
        });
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
            default -> new Renewal.Gone("its key is gone from Redis: expired, deleted, evicted or lost in a restart");
        };
    }
}
