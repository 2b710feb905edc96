package io.coordkit.lock.zookeeper;

import io.coordkit.internal.concurrent.Backoff;
import io.coordkit.internal.concurrent.SharedTimer;
import io.coordkit.time.Scheduler;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/**
 * Retries the deletion of nodes until it succeeds, or until the Curator client is closed. The repetitions continue
 * after the backend is closed, because the caller's Curator client may keep the session open. Thread-safe.
 */
final class NodeRemovals {
    private static final Backoff AFTER_FAILURES = Backoff.forFailures(Duration.ofMillis(100), Duration.ofMillis(3200));

    private final Scheduler timer;
    private final BooleanSupplier curatorClosed;
    private final Set<Runnable> scheduled = ConcurrentHashMap.newKeySet();
    private boolean withoutTimer;

    NodeRemovals(Scheduler timer, BooleanSupplier curatorClosed) {
        this.timer = timer;
        this.curatorClosed = curatorClosed;
    }

    /** Completes when an attempt has succeeded. Fails only if the Curator client is closed before that. */
    CompletableFuture<Void> untilDone(Supplier<CompletableFuture<?>> attempt) {
        CompletableFuture<Void> done = new CompletableFuture<>();
        run(attempt, 0, done);
        return done;
    }

    private void run(Supplier<CompletableFuture<?>> attempt, int failures, CompletableFuture<Void> done) {
        var _ = attempt.get().whenComplete((result, failure) -> {
            if (failure == null) {
                done.complete(null);
            } else if (curatorClosed.getAsBoolean()) {
                done.completeExceptionally(failure);
            } else {
                later(AFTER_FAILURES.after(failures + 1), () -> run(attempt, failures + 1, done));
            }
        });
    }

    private synchronized void later(Duration delay, Runnable retry) {
        if (withoutTimer) {
            SharedTimer.after(delay, retry);
        } else {
            scheduled.add(retry);
            timer.schedule(delay, () -> runOnce(retry));
        }
    }

    private void runOnce(Runnable retry) {
        if (scheduled.remove(retry)) {
            retry.run();
        }
    }

    /** Makes the scheduled attempts now. Call this method before the timer is closed. */
    void leaveTimer() {
        synchronized (this) {
            withoutTimer = true;
        }
        scheduled.forEach(this::runOnce);
    }
}
