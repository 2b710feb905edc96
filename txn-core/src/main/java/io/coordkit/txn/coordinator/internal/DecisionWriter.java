package io.coordkit.txn.coordinator.internal;

import io.coordkit.internal.logging.LogContext;
import io.coordkit.txn.LocalWork;
import io.coordkit.txn.coordinator.CoordinatorBuilder;
import io.coordkit.txn.core.internal.sql.CallerWork;
import io.coordkit.txn.spi.TransactionalLog;
import io.coordkit.txn.spi.TxnBranch;
import io.coordkit.txn.spi.TxnFacts;
import io.coordkit.txn.spi.TxnProposal;
import io.coordkit.txn.spi.TxnRecord;
import java.time.Duration;

/**
 * Writes a proposed decision to the transaction log, alone or together with the application's local work.
 *
 * @param <T> the type of the value that the transaction's body returned
 */
@FunctionalInterface
public interface DecisionWriter<T> {
    /**
     * Writes the decision and waits for the answer. The maximum wait is the rest of the transaction's timeout plus
     * {@link CoordinatorBuilder#logTimeout}.
     *
     * @param facts what the log stores besides the decision, such as the cause of an abort
     * @param left the rest of the transaction's timeout
     * @return the entry in the log
     * @throws io.coordkit.txn.TxnException if the log has not answered; the transaction may be decided or not
     */
    TxnRecord decide(TxnProposal proposal, TxnFacts facts, T value, Duration left);

    /** Whether the branch is asked only after all others have voted yes; see {@link LastResourceCommit}. */
    default boolean votesLast(TxnBranch branch) {
        return false;
    }

    /** Gets the commit that is proposed if the branch that {@link #votesLast} votes yes. */
    default void beforeLastVote(TxnProposal commit, TxnFacts facts) {}

    /** Returns a writer that only writes the decision. */
    static <T> DecisionWriter<T> inLog(CoordinatorRuntime runtime) {
        return (proposal, facts, value, left) ->
                runtime.threads().awaitLog(threads -> runtime.log().decideAsync(proposal, facts, threads), left);
    }

    /**
     * Returns a writer that does the local work and writes the commit in one database transaction.
     *
     * @throws IllegalStateException if the transaction log is not in a database
     */
    static <T> DecisionWriter<T> with(LocalWork<T> work, CoordinatorRuntime runtime) {
        if (!(runtime.log() instanceof TransactionalLog log)) {
            throw new IllegalStateException(
                    "Coordinator '" + runtime.membership().coordinator()
                            + "' cannot decide in a database transaction: its log is not in a database");
        }
        DecisionWriter<T> alone = inLog(runtime);
        return (proposal, facts, value, left) -> {
            if (!proposal.decision().isCommit()) {
                return alone.decide(proposal, facts, value, left);
            }
            TransactionalLog.Work writes = FailedWork.of(work, value);
            if (runtime.ownWritesAsCaller()) {
                return runtime.threads()
                        .askAsCaller(limit -> log.decide(proposal, facts, new CallerWork(writes, limit)), left);
            }
            LogContext context = LogContext.here(proposal.gid());
            return runtime.threads().askLocally(() -> context.call(() -> log.decide(proposal, facts, writes)), left);
        };
    }
}
