package io.coordkit.lock.redis;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;

/**
 * Sends the releases of locks to Redis in batches. The names of locks are divided into 256 buckets, and each bucket has
 * at most one call at a time. Releases that arrive during a call are sent together in the next one. So a client that
 * closes with tens of thousands of locks makes only some hundred calls. A shard that does not answer delays only its
 * own buckets.
 *
 * <p>If the connection keeps the order of calls, a bucket has a few calls at a time. So the next request for the same
 * lock, which does not wait for the release, rarely overtakes it. Thread-safe.
 */
final class RedisReleases {
    private static final int MAX_PER_CALL = 500;
    private static final int CALLS_IN_ORDER = 4;

    private final Function<List<Release>, CompletionStage<?>> send;
    private final int callsAtOnce;
    private final Map<String, BucketQueue> queues = new ConcurrentHashMap<>();

    /**
     * The release of a lock, or the end of a lock request that still waits.
     *
     * @param maybeQueued whether the request may be in the queue
     * @param knewGrant whether the request had received the information that it holds the lock
     */
    record Release(
            RedisKeys keys, String candidate, boolean maybeQueued, boolean knewGrant, CompletableFuture<Void> done) {}

    /**
     * @param keepsOrder whether Redis carries out calls in the order in which they are made
     * @param send makes one call to Redis that releases all given locks, which are in the same bucket
     */
    RedisReleases(boolean keepsOrder, Function<List<Release>, CompletionStage<?>> send) {
        this.callsAtOnce = keepsOrder ? CALLS_IN_ORDER : 1;
        this.send = send;
    }

    CompletionStage<Void> release(RedisKeys keys, String candidate, boolean maybeQueued, boolean knewGrant) {
        Release release = new Release(keys, candidate, maybeQueued, knewGrant, new CompletableFuture<>());
        queues.computeIfAbsent(keys.bucket(), bucket -> new BucketQueue()).add(release);
        return release.done();
    }

    /**
     * Sends a batch. If the Redis client throws an exception, for example because it was closed, the call counts as
     * failed.
     */
    private CompletionStage<?> sent(List<Release> batch) {
        try {
            return send.apply(batch);
        } catch (RuntimeException e) {
            return CompletableFuture.failedStage(e);
        }
    }

    private final class BucketQueue {
        private final Queue<Release> waiting = new ArrayDeque<>();
        private int calls;

        void add(Release release) {
            synchronized (this) {
                waiting.add(release);
                if (calls == callsAtOnce) {
                    return;
                }
                calls++;
            }
            sendBatch();
        }

        private void sendBatch() {
            List<Release> batch = new ArrayList<>();
            synchronized (this) {
                while (batch.size() < MAX_PER_CALL && !waiting.isEmpty()) {
                    batch.add(waiting.remove());
                }
                calls -= batch.isEmpty() ? 1 : 0;
            }
            if (batch.isEmpty()) {
                return;
            }
            var _ = sent(batch).whenComplete((answer, failure) -> {
                sendBatch();
                for (Release release : batch) {
                    if (failure == null) {
                        release.done().complete(null);
                    } else {
                        release.done().completeExceptionally(failure);
                    }
                }
            });
        }
    }
}
