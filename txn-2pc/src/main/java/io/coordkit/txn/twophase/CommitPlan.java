package io.coordkit.txn.twophase;

import io.coordkit.txn.Outcome;
import io.coordkit.txn.coordinator.internal.BegunRun;
import io.coordkit.txn.coordinator.internal.CoordinatorEngine;
import io.coordkit.txn.coordinator.internal.DecisionWriter;
import io.coordkit.txn.coordinator.internal.LocatedLog;
import io.coordkit.txn.spi.TxnBranch;
import io.coordkit.txn.twophase.internal.database.OpenDatabase;
import io.coordkit.txn.twophase.internal.database.XaBranch;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * How a transaction commits. {@link CommitPlanner} chooses one plan after the body. Immutable.
 *
 * @param <T> the type of the value that the body has returned
 */
sealed interface CommitPlan<T> {
    /**
     * Hands the branches over, so that only the transaction's outcome ends them. If this method throws, nothing has begun,
     * and the caller must roll them back.
     */
    BegunRun<T> begin(XaTransaction tx, CoordinatorEngine coordinator);

    /** The only branch commits without a vote, and its database stores the decision. */
    record OnePhase<T>(
            OnePhaseCommit commit,
            UnknownOnePhaseOutcomes unknown,
            OpenDatabase database,
            XaBranch branch,
            String valueText)
            implements CommitPlan<T> {
        @Override
        public BegunRun<T> begin(XaTransaction tx, CoordinatorEngine coordinator) {
            CompletableFuture<OnePhaseCommit.Result> decision = database.work(
                            () -> commit.commit(database, branch, valueText, coordinator))
                    .toCompletableFuture();
            return value -> {
                Outcome<T> outcome = coordinator.awaitOnePhase(
                        tx.gid(), tx.start(), value.ofBody(), decision.thenApply(OnePhaseCommit.Result::status));
                if (!decision.isDone()) {
                    tx.expire(); // the timeout has passed, but its timer may be late
                }
                if (outcome instanceof Outcome.Unknown) {
                    unknown.add(tx.gid(), database);
                }
                return outcome instanceof Outcome.Committed && !decision.join().isOwn()
                        ? EarlierRuns.answer(tx, decision.join().status(), value, coordinator, commit)
                        : outcome;
            };
        }
    }

    /** All other branches prepare. Then the one in the log's database commits together with the decision. */
    record WithLastResource<T>(List<TxnBranch> branches, LastResource last, LocatedLog log) implements CommitPlan<T> {
        @Override
        public BegunRun<T> begin(XaTransaction tx, CoordinatorEngine coordinator) {
            return coordinator.begin(tx.gid(), tx.start(), branches, coordinator.writerIn(last, log));
        }
    }

    /** All branches prepare. Then the writer stores the decision, alone or with local work. */
    record PrepareAll<T>(List<TxnBranch> branches, DecisionWriter<T> writer) implements CommitPlan<T> {
        @Override
        public BegunRun<T> begin(XaTransaction tx, CoordinatorEngine coordinator) {
            return coordinator.begin(tx.gid(), tx.start(), branches, writer);
        }
    }
}
