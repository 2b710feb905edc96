package io.coordkit.txn.core.internal;

import io.coordkit.txn.AbortCause;
import io.coordkit.txn.LocalWork;
import io.coordkit.txn.Outcome;
import io.coordkit.txn.Payload;
import io.coordkit.txn.spi.TxnBranch;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * A run of a transaction whose body still runs, and tries branches one by one. It must be ended. Only {@link #abort} is
 * thread-safe.
 */
public interface OpenRun {

    /**
     * Runs the try of a branch, and waits for the vote. An interrupt ends the wait, and the thread stays interrupted.
     *
     * @param branches all branches so far. The last one is tried
     * @param withResult whether the participant must return a result
     * @param isSameRequest whether other bytes, which an earlier run has committed, stand for the request of this call
     * @return the result, if one was asked for
     * @throws io.coordkit.txn.TryFailedException if there is no yes. The run then proposes an abort at its end
     */
    Optional<Payload> call(List<TxnBranch> branches, boolean withResult, Predicate<Payload> isSameRequest);

    /** Makes the run propose an abort at its end. If there is an earlier cause, that one stays. */
    void abort(AbortCause cause, String reason);

    /**
     * Tries the remaining branches in parallel, unless the run must abort. Then decides, and returns the outcome.
     *
     * @param branches all branches, including those that are tried already
     * @param work is committed together with the decision; null for none
     */
    <T> Outcome<T> end(List<TxnBranch> branches, T value, @Nullable LocalWork<T> work) throws InterruptedException;
}
