package io.coordkit.txn.twophase;

import io.coordkit.internal.concurrent.Threads;
import io.coordkit.txn.AbortCause;
import io.coordkit.txn.AbortCode;
import io.coordkit.txn.Outcome;
import io.coordkit.txn.TxnException;
import io.coordkit.txn.TxnStatus;
import io.coordkit.txn.coordinator.internal.CoordinatorEngine;
import io.coordkit.txn.coordinator.internal.EarlierCommit;
import io.coordkit.txn.coordinator.internal.RunValue;
import io.coordkit.txn.internal.OtherWorkException;
import io.coordkit.txn.internal.TxnCommands;
import io.coordkit.txn.twophase.internal.database.LatestSet;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Tells how earlier runs of a transaction have ended. This matters after the body of a later run has failed, which often
 * happens just because an earlier run has committed, for example on a duplicate key. Thread-safe.
 */
final class EarlierRuns implements AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(EarlierRuns.class);
    private static final Duration MIN_WAIT = Duration.ofSeconds(1);
    private static final int THREADS = 8;
    private static final int QUEUE = 10_000;
    private static final int TIMEOUTS_REMEMBERED = 1_000;

    private final ThreadPoolExecutor threads = Threads.ofOpener().pool("coordkit-2pc-outcome", THREADS, QUEUE);
    private final Function<String, Optional<TxnStatus>> outcomes;

    /**
     * The gids whose last run here has timed out in its body. Such a run writes no decision, so that a retry of its gid
     * can commit.
     */
    private final Set<String> timedOut = LatestSet.of(TIMEOUTS_REMEMBERED);

    /** @param outcomes returns the outcome for a global ID, and may block */
    EarlierRuns(Function<String, Optional<TxnStatus>> outcomes) {
        this.outcomes = outcomes;
    }

    /**
     * Returns the outcome; empty if there is none, or if it is unknown.
     *
     * @param left the time until the transaction's timeout. This method waits for that long, but for at least 1 s
     */
    Optional<TxnStatus> find(String gid, Duration left) {
        try {
            return CompletableFuture.supplyAsync(() -> outcomes.apply(gid), threads)
                    .get(Math.max(left.toNanos(), MIN_WAIT.toNanos()), TimeUnit.NANOSECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } catch (ExecutionException | TimeoutException | RejectedExecutionException e) {
            log.warn(
                    "Transaction {}: its body has failed, and it is unknown whether an earlier run has committed it."
                            + " Cause: {}. Call outcome(gid) later, or run: {}",
                    gid,
                    e.toString(),
                    TxnCommands.show(gid));
        }
        return Optional.empty();
    }

    /**
     * Returns an earlier decision as the outcome of a run whose branches are rolled back.
     *
     * @param onePhase null if no database commits alone
     * @throws io.coordkit.txn.ReusedGidException if the decision is the commit of other work
     * @throws io.coordkit.txn.AlreadyCommittedException if the committed value cannot be returned
     */
    static <T> Outcome<T> answer(
            XaTransaction tx,
            TxnStatus earlier,
            RunValue<T> value,
            CoordinatorEngine coordinator,
            @Nullable OnePhaseCommit onePhase) {
        String gid = tx.gid();
        if (!earlier.state().isCommit()) {
            return new Outcome.Aborted<>(gid, earlier.reason());
        }
        Set<String> writers = tx.writers();
        Optional<OnePhaseCommit> alone = Optional.ofNullable(onePhase);
        Optional<EarlierCommit> commit;
        try {
            commit = alone.flatMap(rows -> rows.commitIn(writers::contains, gid))
                    .or(() -> coordinator.commitInLog(gid))
                    .or(() -> alone.flatMap(rows -> rows.commitIn(any -> writers.isEmpty(), gid)));
        } catch (TxnException | IllegalStateException e) { // the latter if the coordinator is being closed
            return new Outcome.Unknown<>(gid, e);
        }
        return coordinator.answer(
                commit.orElseThrow(() -> new OtherWorkException(gid, "in another database than " + writers)),
                tx.start(),
                writers,
                value);
    }

    /** Forgets how the last run of this gid has ended, because a new run begins. */
    void runsAgain(String gid) {
        timedOut.remove(gid);
    }

    /** Remembers that the body of a run has failed after its timeout. */
    void timedOut(String gid) {
        timedOut.add(gid);
    }

    /** Returns the cause if the gid's last run here has timed out in its body, and the gid is still undecided. May block. */
    Optional<AbortCause> undecidedTimeout(String gid) {
        if (timedOut.contains(gid) && outcomes.apply(gid).isPresent()) {
            timedOut.remove(gid);
        }
        return timedOut.contains(gid) ? Optional.of(AbortCause.of(AbortCode.TIMED_OUT)) : Optional.empty();
    }

    @Override
    public void close() {
        threads.shutdown();
    }
}
