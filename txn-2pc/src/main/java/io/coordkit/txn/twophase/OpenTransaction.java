package io.coordkit.txn.twophase;

import static java.util.Objects.requireNonNull;

import io.coordkit.time.Scheduler;
import io.coordkit.txn.Outcome;
import io.coordkit.txn.OutcomeUnknownException;
import io.coordkit.txn.TxnException;
import io.coordkit.txn.TxnStatus;
import io.coordkit.txn.coordinator.internal.BegunRun;
import io.coordkit.txn.coordinator.internal.CoordinatorEngine;
import io.coordkit.txn.coordinator.internal.DecisionWriter;
import io.coordkit.txn.coordinator.internal.RunValue;
import io.coordkit.txn.twophase.internal.database.XaErrors;
import java.util.Optional;
import java.util.concurrent.Callable;
import javax.transaction.xa.XAException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A two-phase commit between its begin and its end. The application works on {@link #tx}. Then either {@link #commit} or
 * {@link #rollback} must follow, once. If neither comes in time, the timeout rolls the branches back.
 *
 * <p>It knows no body and is bound to no thread; {@link TwoPhaseRun} adds both. For one thread at a time.
 */
final class OpenTransaction {
    private static final Logger log = LoggerFactory.getLogger(OpenTransaction.class);

    private final XaTransaction tx;
    private final Scheduler.Scheduled expiry;
    private final CommitPlanner planner;
    private final CoordinatorEngine coordinator;
    private final EarlierRuns earlierRuns;

    OpenTransaction(XaTransaction tx, Scheduler.Scheduled expiry, CommitPlanner planner, EarlierRuns earlierRuns) {
        this.tx = tx;
        this.expiry = expiry;
        this.planner = planner;
        this.coordinator = planner.coordinator();
        this.earlierRuns = earlierRuns;
    }

    XaTransaction tx() {
        return tx;
    }

    /**
     * Asks the branches for their votes, decides, and returns the outcome.
     *
     * @param withWork writes the decision together with local work; null for a transaction without local work
     * @param stored loads the value of an earlier commit of this gid; null if the log's copy serves
     * @throws InterruptedException if the thread is interrupted before the decision; the transaction is then aborted
     */
    <T> Outcome<T> commit(T value, @Nullable DecisionWriter<T> withWork, @Nullable Callable<T> stored)
            throws InterruptedException {
        tx.close();
        try {
            RunValue<T> returned = RunValue.returned(value, withWork != null, stored, tx.requests());
            return handOver(withWork, returned.text()).decide(returned);
        } finally {
            if (!tx.awaitsXaEnd()) {
                expiry.cancel();
            }
        }
    }

    /**
     * Commits the only branch in one phase, and stores no decision. So nobody must be able to ask for the gid, or repeat it.
     *
     * @throws TxnException unless it has committed. It may have if that is an {@link OutcomeUnknownException}
     */
    void commitAlone(XaTransaction.OnlyBranch only) {
        tx.close();
        boolean wasInterrupted = Thread.interrupted(); // a local commit would ignore that too
        boolean isSent = false;
        try {
            only.branch().end();
            isSent = true;
            only.database().commitOnePhase(only.branch());
        } catch (XAException e) {
            only.database().discard(only.branch());
            if (isSent && !XaErrors.isRollback(e)) {
                throw new OutcomeUnknownException(tx.gid(), e);
            }
            throw new TxnException(
                    "Database '" + only.database().name() + "' has rolled the transaction back: "
                            + (e.errorCode == XAException.XA_RBTIMEOUT ? "its timeout has passed" : XaErrors.reason(e)),
                    e);
        } finally {
            expiry.cancel();
            if (wasInterrupted) {
                Thread.currentThread().interrupt();
            }
        }
    }

    /** Begins the commit plan. If no plan begins, rolls the branches back. */
    private <T> BegunRun<T> handOver(@Nullable DecisionWriter<T> withWork, String valueText) {
        try {
            tx.requireNoJoinedFailure();
            Optional<CommitPlan<T>> plan = planner.choose(tx, withWork, valueText);
            if (plan.isPresent()) {
                return plan.get().begin(tx, coordinator);
            }
        } catch (Throwable notBegun) {
            tx.rollback();
            throw notBegun;
        }
        tx.rollback(); // otherwise the next line could wait for this transaction's own locks
        TxnStatus earlier =
                requireNonNull(planner.onePhase()).resolve(tx.gid(), "resolved by another run of it", coordinator);
        return value -> EarlierRuns.answer(tx, earlier, value, coordinator, planner.onePhase());
    }

    /** Rolls the branches back. Writes no decision, so a retry of the gid can still commit. */
    void rollback() {
        tx.close();
        if (tx.isOverdue()) {
            earlierRuns.timedOut(tx.gid());
        }
        try {
            tx.rollback();
        } finally {
            expiry.cancel(); // last, because the rollback waits for statements that are still running
        }
    }

    /**
     * Returns the outcome of an earlier run with this gid, which may be why this one has failed. Call this after {@link
     * #rollback}. If no outcome is known, throws the failure.
     */
    <T> Outcome<T> earlierOutcome(RuntimeException failure, @Nullable Callable<T> stored) {
        TxnStatus earlier = earlierRuns.find(tx.gid(), tx.timeLeft()).orElseThrow(() -> failure);
        log.info("Transaction {}: its body has failed, but an earlier run has decided it", tx.gid(), failure);
        return EarlierRuns.answer(
                tx, earlier, RunValue.failed(failure, stored, tx.requests()), coordinator, planner.onePhase());
    }
}
