package io.coordkit.lock.internal.engine;

import io.coordkit.internal.concurrent.SharedTimer;
import io.coordkit.internal.logging.LogText;
import io.coordkit.lock.Hold;
import io.coordkit.lock.LockUnreachableException;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeoutException;

/**
 * The last step of a multi-lock with a lease. The first leases have run while the caller waited for the other locks, so
 * this step extends them, all at the same time. The caller then has the whole lease of each lock.
 *
 * <p>Asking for the wait plus the lease in the first place would not do: such a sum can exceed the store's longest lease.
 */
public final class LeaseRestart {
    private LeaseRestart() {}

    /**
     * Extends the leases. The future fails as {@link Hold#extend} does, and completes on a thread that must not block.
     *
     * @param acquired in the order of their grants. Never pass a re-entered hold: it may have a longer lease, or none
     * @param wait how long the store may stay silent. It gets at least 750 ms, but otherwise no longer than the lease
     */
    public static CompletableFuture<Void> send(List<Hold> acquired, Duration lease, Duration wait) {
        Duration timeout = Collections.max(List.of(Collections.min(List.of(wait, lease)), LockRequest.SILENCE));
        CompletableFuture<Void> all = CompletableFuture.completedFuture(null);
        for (Hold hold : acquired.subList(0, Math.max(0, acquired.size() - 1))) { // the last lease has just begun
            CompletableFuture<Void> extension = extend(hold, lease);
            all = all.thenCompose(earlier -> within(timeout, extension, hold.name()));
        }
        return all;
    }

    /** As {@link #send}, but if the future has to wait, it completes on the client's callback executor. */
    public static CompletableFuture<Void> sendAsync(List<Hold> acquired, Duration lease) {
        CompletableFuture<Void> all = send(acquired, lease, Duration.ZERO);
        Executor callbacks = !all.isDone() && acquired.get(0) instanceof LockHold own ? own.callbacks() : Runnable::run;
        return all.whenCompleteAsync((done, failure) -> {}, callbacks);
    }

    private static CompletableFuture<Void> extend(Hold hold, Duration lease) {
        try {
            if (hold instanceof LockHold own) {
                // A lock that the thread has kept for its transaction may have no lease.
                return own.hasLease() ? own.extendAsync(lease) : CompletableFuture.completedFuture(null);
            }
            return Interrupts.deferred(
                    () -> { // an application's own implementation can only block
                        hold.extend(lease);
                        return CompletableFuture.completedFuture(null);
                    });
        } catch (RuntimeException e) {
            return CompletableFuture.failedFuture(e);
        }
    }

    private static CompletableFuture<Void> within(Duration timeout, CompletableFuture<Void> extension, String name) {
        return SharedTimer.failAfter(timeout, extension)
                .exceptionallyCompose(failure -> CompletableFuture.failedFuture(
                        failure instanceof TimeoutException
                                ? new LockUnreachableException(
                                        name,
                                        "the store did not acknowledge the extension of the lease within "
                                                + LogText.duration(timeout),
                                        failure)
                                : failure));
    }
}
