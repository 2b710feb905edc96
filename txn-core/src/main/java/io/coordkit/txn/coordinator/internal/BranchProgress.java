package io.coordkit.txn.coordinator.internal;

import io.coordkit.txn.TxnDetails;
import io.coordkit.txn.internal.StuckNote;
import io.coordkit.txn.internal.TxnOperatorView;
import io.coordkit.txn.spi.TxnBranch;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * The progress of one branch in the second phase. It holds no payload, because it may be kept for long. Immutable.
 *
 * @param next when the next attempt is due, as a time of {@link CoordinatorRuntime#nanoTime}; null if none is planned
 */
record BranchProgress(
        String id,
        String participant,
        boolean acknowledged,
        int attempts,
        String lastResult,
        @Nullable Long next) {
    static BranchProgress of(TxnBranch branch, boolean acknowledged) {
        return new BranchProgress(branch.id(), branch.participant(), acknowledged, 0, "", null);
    }

    BranchProgress after(int attempt, boolean done, String result) {
        return new BranchProgress(id, participant, acknowledged || done, Math.max(attempts, attempt), result, null);
    }

    BranchProgress repeatedAt(long nanos) {
        return new BranchProgress(id, participant, acknowledged, attempts, lastResult, nanos);
    }

    TxnOperatorView.Attempts attempts(long now) {
        return new TxnOperatorView.Attempts(details(), next == null ? null : Duration.ofNanos(Math.max(0, next - now)));
    }

    TxnDetails.Branch details() {
        return new TxnDetails.Branch(id, participant, acknowledged, attempts, lastResult);
    }

    /** Describes the progress in one line, for people. */
    @Override
    public String toString() {
        return StuckNote.part(details());
    }
}
