package io.coordkit.txn.coordinator.internal;

import io.coordkit.txn.LocalWork;
import io.coordkit.txn.coordinator.CoordinatorBuilder;
import io.coordkit.txn.spi.TransactionalLog;
import io.coordkit.txn.spi.TxnBranch;
import io.coordkit.txn.spi.TxnFacts;
import io.coordkit.txn.spi.TxnProposal;
import io.coordkit.txn.spi.TxnRecord;
import java.time.Duration;
import java.util.function.Consumer;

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
     * @param failed gets the failure with which the write ends, even after this call has stopped waiting. Not called if
     *     the run may have sent its commit in another way
     * @return the entry in the log
     * @throws io.coordkit.txn.TxnException if the log has not answered; the transaction may be decided or not
     */
    TxnRecord decide(TxnProposal proposal, TxnFacts facts, T value, Duration left, Consumer<Throwable> failed);

    /** Whether the branch is asked only after all others have voted yes; see {@link LastResourceCommit} and {@link
     * OrderedCommit}. */
    default boolean votesLast(TxnBranch branch) {
        return false;
    }

    /** Gets the commit that is proposed if the branch that {@link #votesLast} votes yes. */
    default void beforeLastVote(TxnProposal commit, TxnFacts facts) {}

    /** Returns a writer that only writes the decision. */
    static <T> DecisionWriter<T> inLog(CoordinatorRuntime runtime) {
        return (proposal, facts, value, left, failed) -> runtime.threads()
                .awaitLog(
                        threads -> runtime.log()
                                .decideAsync(proposal, facts, threads)
                                .whenComplete((entry, failure) -> {
                                    if (failure != null) {
                                        failed.accept(failure);
                                    }
                                }),
                        left);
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
        return new LocalWorkWriter<>(work, log, runtime);
    }
}
