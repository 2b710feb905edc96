package io.coordkit.txn.coordinator.internal;

import io.coordkit.internal.concurrent.SharedTimer;
import io.coordkit.lock.internal.engine.LocksInUse;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps the locks of a run's caller while its commit may not be visible yet. The next holder of such a lock would
 * otherwise read old values, and overwrite the commit. Thread-safe.
 */
final class CallerLocks {
    private static final Logger log = LoggerFactory.getLogger(CallerLocks.class);

    /** About as long as a coordinator retries by default. Afterwards, only an operator ends the transaction. */
    private static final Duration LIMIT = Duration.ofMinutes(30);

    /** The time that other coordinators get to take over from a closed one. */
    private static final Duration TAKE_OVER = Duration.ofSeconds(30);

    private final CoordinatorRuntime runtime;
    private final CompletableFuture<Boolean> closed = new CompletableFuture<>();

    CallerLocks(CoordinatorRuntime runtime) {
        this.runtime = runtime;
    }

    /**
     * Keeps the locks of the current thread until the transaction is finished or aborted. Another coordinator or an
     * operator may finish it, so the log is polled. Keeps nothing if the caller has chosen not to wait.
     *
     * @param ended completes with true if this coordinator knows that sooner than the log
     */
    void keep(String gid, TxnTerms terms, CompletionStage<Boolean> ended) {
        Runnable release = Duration.ZERO.equals(terms.phase2Timeout())
                ? null
                : LocksInUse.keepAll().orElse(null);
        if (release == null) {
            return;
        }
        CompletableFuture<Boolean> over = SharedTimer.completeAfter(LIMIT, false, new CompletableFuture<>());
        var _ = over.thenRun(release);
        var _ = ended.thenApply(isKnown -> isKnown && over.complete(true));
        var _ = CompletableFuture.anyOf(over, closed).thenRun(() -> {
            var _ = SharedTimer.completeAfter(TAKE_OVER, false, over);
        });
        pollLater(gid, over, 1);
    }

    private void pollLater(String gid, CompletableFuture<Boolean> over, int attempt) {
        if (!over.isDone() && !closed.isDone()) {
            SharedTimer.after(
                    runtime.delay(attempt),
                    () -> runtime.threads().onNoteThread(() -> {
                        if (!over.isDone() && hasEndedInLog(gid)) {
                            over.complete(true);
                        }
                        pollLater(gid, over, attempt + 1);
                    }));
        }
    }

    private boolean hasEndedInLog(String gid) {
        try {
            return runtime.membership().isLogAnswering()
                    && runtime.log()
                            .status(gid)
                            .filter(status -> status.state().isFinished()
                                    || !status.state().isCommit())
                            .isPresent();
        } catch (RuntimeException e) { // the next poll tries again
            log.debug("Transaction {}: the log did not say whether its caller's locks may be released", gid, e);
            return false;
        }
    }

    void coordinatorCloses() {
        closed.complete(true);
    }
}
