package io.coordkit.txn.twophase;

import static java.util.Objects.requireNonNull;

import io.coordkit.txn.coordinator.internal.CoordinatorEngine;
import io.coordkit.txn.coordinator.internal.DecisionWriter;
import io.coordkit.txn.coordinator.internal.LocatedLog;
import io.coordkit.txn.spi.TxnBranch;
import io.coordkit.txn.twophase.internal.database.LateVoters;
import io.coordkit.txn.twophase.internal.database.VotePlan;
import io.coordkit.txn.twophase.internal.database.XaBranch;
import io.coordkit.txn.twophase.internal.database.XaErrors;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import javax.transaction.xa.XAException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Chooses the {@link CommitPlan} of each transaction of one coordinator. Thread-safe.
 *
 * @param onePhase commits transactions that use only one database; null to commit them in two phases as well
 * @param unknown null if {@code onePhase} is
 * @param lastResource whether a branch in the log's database may commit together with the decision
 * @param keepLocks false if the application never relies on the locks of a branch that has changed nothing
 */
record CommitPlanner(
        CoordinatorEngine coordinator,
        @Nullable OnePhaseCommit onePhase,
        @Nullable UnknownOnePhaseOutcomes unknown,
        boolean lastResource,
        boolean keepLocks) {
    private static final Logger log = LoggerFactory.getLogger(CommitPlanner.class);

    /**
     * Ends the writes of the body, and returns the plan. Call this on the thread that will run the transaction.
     *
     * @param withWork writes the decision together with local work; null for a transaction without local work
     * @param valueText what a one-phase commit stores for the value of the body
     * @return empty if a database has stored the one-phase outcome of an earlier run
     */
    <T> Optional<CommitPlan<T>> choose(XaTransaction tx, @Nullable DecisionWriter<T> withWork, String valueText) {
        if (onePhase != null) {
            Optional<XaTransaction.OnlyBranch> only = withWork == null ? tx.onlyBranch() : Optional.empty();
            if (only.isPresent() && coordinator.outcome(tx.gid()).isEmpty()) {
                return Optional.of(new CommitPlan.OnePhase<>(
                        onePhase,
                        requireNonNull(unknown),
                        only.get().database(),
                        only.get().branch(),
                        valueText));
            }
            if (tx.hasOnePhaseOutcome(onePhase)) {
                return Optional.empty();
            }
        }
        coordinator.requireReady(); // the log may have become unavailable while the body ran
        CommitPlan<T> plan = withVotes(tx, withWork);
        tx.beginVoting();
        return Optional.of(plan);
    }

    private <T> CommitPlan<T> withVotes(XaTransaction tx, @Nullable DecisionWriter<T> withWork) {
        List<TxnBranch> all = tx.endBranches();
        List<XaBranch> others = new ArrayList<>(tx.inDatabases());
        boolean hasParticipants = all.size() > others.size();
        VotePlan prepare = VotePlan.prepare(tx::timeLeft, keepLocks && (withWork != null || hasParticipants));
        LateVoters late = new LateVoters(others);
        boolean votesLate = withWork != null || (keepLocks && hasParticipants && late.loseSharedLocks());
        LocatedLog located = others.isEmpty() ? null : coordinator.locatedLog().orElse(null);
        if (lastResource && !votesLate && located != null && coordinator.fitsInBranch(all)) {
            for (XaBranch branch : tx.inDatabases()) {
                if (branch.canDecideIn(located, tx.timeLeft())) {
                    others.remove(branch);
                    LastResource last = new LastResource(branch);
                    if (finish(branch, VotePlan.decideOnThisThread(tx::timeLeft, last, last::isAbandoned))) {
                        // The caller would only wait for a single vote. With more, it must stay free to notice a
                        // refusal.
                        VotePlan vote = all.size() == 2 ? VotePlan.prepareOnThisThread(tx::timeLeft) : prepare;
                        others.forEach(other -> finish(other, vote));
                        return new CommitPlan.WithLastResource<>(all, last, located);
                    }
                }
            }
        }
        others.forEach(other -> finish(other, prepare));
        DecisionWriter<T> writer = withWork == null ? coordinator.writerInLog() : withWork;
        LocatedLog toLock = located != null && late.mayBeInDatabaseOf(located, tx.timeLeft()) ? located : null;
        return new CommitPlan.PrepareAll<>(
                all,
                votesLate || toLock != null
                        ? coordinator.writerInOrder(late.ids(located, tx.timeLeft()), toLock, writer)
                        : writer);
    }

    /** Returns false if the branch cannot be committed. It will then vote no. */
    private static boolean finish(XaBranch branch, VotePlan vote) {
        try {
            branch.finishBody(vote);
            return true;
        } catch (XAException e) {
            log.info(
                    "{} cannot be committed, so its transaction will be aborted: {}",
                    branch.xid(),
                    XaErrors.reason(e),
                    e);
            return false;
        }
    }
}
