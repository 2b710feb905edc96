package io.coordkit.lock.etcd;

import io.coordkit.etcd.internal.EtcdCalls;
import io.coordkit.etcd.internal.EtcdFailures;
import io.coordkit.internal.concurrent.CallTimeouts;
import io.coordkit.internal.concurrent.SharedTimer;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/**
 * Calls etcd with a timeout. If there is no answer, the call is retried, and the client library then uses another
 * member of the cluster. So every call must be safe to retry, except those made with {@link #callOnce}. Thread-safe.
 *
 * @param limit how long to wait for an answer before the call is retried
 * @param timeouts ends the calls after this time
 */
record EtcdLockCalls(Duration limit, CallTimeouts timeouts) {
    private static final int ATTEMPTS = 3;
    private static final Duration PAUSE = Duration.ofMillis(50);
    private static final Duration MIN_TIMEOUT = Duration.ofMillis(500);
    private static final Duration MAX_TIMEOUT = Duration.ofSeconds(1);

    EtcdLockCalls(Duration limit) {
        this(limit, new CallTimeouts(limit));
    }

    /**
     * Returns timeouts for locks with the given TTL. They are long enough for a busy etcd, and short enough to try
     * another member within the TTL.
     */
    static EtcdLockCalls within(Duration ttl) {
        Duration eighth = ttl.dividedBy(8);
        Duration atLeast = eighth.compareTo(MIN_TIMEOUT) < 0 ? MIN_TIMEOUT : eighth;
        return new EtcdLockCalls(atLeast.compareTo(MAX_TIMEOUT) > 0 ? MAX_TIMEOUT : atLeast);
    }

    /**
     * Makes a call and returns the answer. If the last attempt fails, {@link EtcdFailures#explain} gives the exception.
     *
     * @param what the name of the call in messages
     */
    <T> CompletableFuture<T> call(String what, Supplier<CompletableFuture<T>> attempt) {
        return call(what, ATTEMPTS, attempt);
    }

    /** The same with another number of attempts. */
    <T> CompletableFuture<T> call(String what, int attempts, Supplier<CompletableFuture<T>> attempt) {
        CompletableFuture<T> result = new CompletableFuture<>();
        attempt(what, attempt, attempts, result);
        return result;
    }

    /**
     * As {@link #call}, but with only one attempt. For calls that would return another answer if they were retried.
     */
    <T> CompletableFuture<T> callOnce(String what, Supplier<CompletableFuture<T>> attempt) {
        return call(what, 1, attempt);
    }

    private <T> void attempt(
            String what, Supplier<CompletableFuture<T>> call, int attemptsLeft, CompletableFuture<T> result) {
        // The timeout applies to a copy. If it ended the original future, the caller's code for the answer would not
        // run when the answer comes late.
        var _ = timeouts.limit(EtcdCalls.send(call).copy()).whenComplete((answer, failure) -> {
            if (failure == null) {
                result.complete(answer);
            } else if (attemptsLeft > 1 && EtcdFailures.mayBeBetterElsewhere(failure)) {
                SharedTimer.after(PAUSE, () -> attempt(what, call, attemptsLeft - 1, result));
            } else {
                result.completeExceptionally(EtcdFailures.explain(what, failure, limit));
            }
        });
    }

    /** Returns a future that also succeeds if the call has failed because its lease no longer exists. */
    static CompletableFuture<Void> unlessLeaseGone(CompletableFuture<?> call) {
        return call.thenAccept(reply -> {})
                .exceptionallyCompose(failure -> EtcdFailures.isLeaseGone(failure)
                        ? CompletableFuture.completedFuture(null)
                        : CompletableFuture.failedFuture(failure));
    }
}
