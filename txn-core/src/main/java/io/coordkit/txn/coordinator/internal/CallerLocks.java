package io.coordkit.txn.coordinator.internal;

import io.coordkit.internal.concurrent.SharedTimer;
import io.coordkit.lock.internal.engine.LocksInUse;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;

/**
 * Keeps the locks of a run's caller while its commit may not be visible yet. The next holder of such a lock would
 * otherwise read old values, and overwrite the commit. Thread-safe.
 */
final class CallerLocks {
    /** About as long as a coordinator retries by default. Afterwards, only an operator ends the transaction. */
    private static final Duration LIMIT = Duration.ofMinutes(30);

    /** The time that other coordinators get to take over from a closed one. */
    private static final Duration TAKE_OVER = Duration.ofSeconds(30);

    private final CompletableFuture<Boolean> closed = new CompletableFuture<>();

    /** Keeps the locks of the current thread until the future completes. */
    void keepUntil(CompletableFuture<?> visible) {
        Runnable release = LocksInUse.keepAll().orElse(null);
        if (release == null) {
            return;
        }
        CompletableFuture<Object> over = SharedTimer.completeAfter(LIMIT, false, CompletableFuture.anyOf(visible));
        var _ = over.whenComplete((_, _) -> release.run());
        var _ = CompletableFuture.anyOf(over, closed).thenRun(() -> {
            var _ = SharedTimer.completeAfter(TAKE_OVER, false, over);
        });
    }

    void coordinatorCloses() {
        closed.complete(true);
    }
}
