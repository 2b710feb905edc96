package io.coordkit.txn.coordinator.internal;

import io.coordkit.internal.framework.Frameworks;
import io.coordkit.internal.logging.LogText;
import io.coordkit.internal.logging.Throttle;
import io.coordkit.txn.Outcome;
import io.coordkit.txn.TxnException;
import io.coordkit.txn.internal.TxnCommands;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The waits of one run's caller after the decision. An interrupt only ends a wait, and the thread stays interrupted.
 * Only {@link #coordinatorCloses} is thread-safe.
 */
final class Phase2Wait {
    private static final Logger log = LoggerFactory.getLogger(Phase2Wait.class);
    private static final Duration POLL = Duration.ofMillis(50);
    private static final Duration MIN_WAIT = Duration.ofSeconds(1);

    private final String gid;
    private final TxnStart began;
    private final CoordinatorRuntime runtime;
    private final CompletableFuture<Boolean> closing = new CompletableFuture<>();
    private boolean isUncommitted;

    Phase2Wait(String gid, TxnStart began, CoordinatorRuntime runtime) {
        this.gid = gid;
        this.began = began;
        this.runtime = runtime;
    }

    /** For a run whose commit is in its caller's open transaction. Only that transaction sees the stored value. */
    static Phase2Wait ofOwnCommit(String gid, TxnStart began, CoordinatorRuntime runtime) {
        Phase2Wait wait = new Phase2Wait(gid, began, runtime);
        wait.isUncommitted = true;
        return wait;
    }

    /** Ends the waits whose length the caller has not chosen. */
    void coordinatorCloses() {
        closing.complete(true);
    }

    /** Waits until every branch has acknowledged the decision, if the caller has asked for that. */
    void forAllBranches(CompletableFuture<Boolean> end, Duration maxWait) {
        long until = runtime.nanoTime() + maxWait.toNanos();
        try {
            boolean finished = end.get(maxWait.toNanos(), TimeUnit.NANOSECONDS);
            // Another coordinator carries out the decision, so only the log knows the progress.
            while (!finished && runtime.nanoTime() - until < 0) {
                Thread.sleep(POLL.toMillis());
                finished = isFinishedInLog();
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } catch (TimeoutException e) {
            log.info(
                    "Transaction {}: decided, but not every branch has acknowledged within {}",
                    gid,
                    LogText.duration(maxWait));
        } catch (TxnException | IllegalStateException e) { // the latter if the coordinator is being closed
            log.warn(
                    "Transaction {}: decided; whether every branch has acknowledged is unknown: {}",
                    gid,
                    e.getMessage());
        } catch (ExecutionException e) {
            throw new IllegalStateException("the end of a second phase never fails", e);
        }
    }

    /** Gives the second phase of another run a moment to finish. Only the log shows its progress. */
    void forOtherRun() {
        forAllBranches(
                CompletableFuture.completedFuture(false),
                Objects.requireNonNullElse(began.terms().phase2Timeout(), MIN_WAIT));
    }

    /** Waits until every branch has answered its first attempt. Warns if that of a commit has failed or is late. */
    void forFirstAttempts(StartedPhase phase, boolean isCommit, Throttle warnings) {
        try {
            CompletableFuture.anyOf(phase.answered(), closing).get(maxWait().toNanos(), TimeUnit.NANOSECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return;
        } catch (TimeoutException e) {
            // Reported below.
        } catch (ExecutionException e) {
            throw new IllegalStateException("the end of a second phase never fails", e);
        }
        if (!isCommit || phase.end().getNow(false) || closing.isDone()) {
            return;
        }
        List<String> uncommitted = phase.unacknowledged().get();
        if (!uncommitted.isEmpty() && warnings.tryPass()) {
            log.warn(
                    "Transaction {} is committed, but its writes are not visible yet in {}. The confirms or commits"
                            + " there are retried. Until then, a plain read returns old values, and the caller's locks"
                            + " stay held. Check that these participants or databases are up and not too slow, and"
                            + " that no confirm needs such a lock. For the progress, run: {}",
                    gid,
                    uncommitted,
                    TxnCommands.show(gid));
        }
    }

    /**
     * Returns the outcome with the value that an earlier commit has stored, once all its branches have acknowledged.
     *
     * @param isFinished whether that is known already
     */
    <T> Outcome<T> forStoredValue(boolean isFinished, Callable<T> stored) {
        try {
            if (!isFinished && !awaitFinishedInLog()) {
                return withoutValue("not all its branches have committed yet", null);
            }
            // The caller's snapshot and caches may be older than the commit.
            return new Outcome.Committed<>(gid, isUncommitted ? stored.call() : Frameworks.outside(stored), true);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return withoutValue("this thread was interrupted", e);
        } catch (Exception e) { // the application's function may throw anything
            return withoutValue("loading has failed", e);
        }
    }

    private <T> Outcome<T> withoutValue(String reason, @Nullable Exception cause) {
        return new Outcome.Unknown<>(
                gid,
                new TxnException(
                        "Transaction '" + gid + "' is committed, but its stored value is unknown: " + reason
                                + ". Retry with the same gid",
                        cause));
    }

    private boolean awaitFinishedInLog() throws InterruptedException {
        long until = runtime.nanoTime() + maxWait().toNanos();
        while (!closing.isDone() && runtime.nanoTime() - until < 0) {
            Thread.sleep(POLL.toMillis());
            if (isFinishedInLog()) {
                return true;
            }
        }
        return false;
    }

    private boolean isFinishedInLog() {
        return runtime.threads()
                .askLog(() -> runtime.log().status(gid))
                .filter(status -> status.state().isFinished())
                .isPresent();
    }

    /** Until the transaction's deadline. A decision shortly before it must still have time for its second phase. */
    private Duration maxWait() {
        Duration left = began.terms().timeout().minus(runtime.since(began.nanos()));
        return left.compareTo(MIN_WAIT) > 0 ? left : MIN_WAIT;
    }
}
