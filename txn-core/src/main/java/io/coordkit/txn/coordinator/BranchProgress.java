package io.coordkit.txn.coordinator;

import io.coordkit.txn.TxnDetails;
import io.coordkit.txn.internal.StuckTransactions;
import io.coordkit.txn.internal.TxnOperatorView;
import io.coordkit.txn.spi.TxnBranch;
import io.coordkit.txn.spi.TxnLog;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.stream.Collectors;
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
    /** Enough for the longest names, and the code of the answer. */
    private static final int LEAST_SHARE = 160;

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

    /** Describes the open branches. A log cuts a long note, so each gets a share: one long error must hide no branch. */
    static String note(Collection<BranchProgress> all) {
        List<String> lines = all.stream()
                .filter(each -> !each.acknowledged)
                .map(BranchProgress::toString)
                .toList();
        String whole = String.join("; ", lines);
        if (lines.size() < 2 || whole.length() < TxnLog.MAX_NOTE) {
            return whole;
        }
        int share = Math.max(LEAST_SHARE, TxnLog.MAX_NOTE / lines.size() - "...; ".length());
        return lines.stream()
                .map(line -> line.length() <= share ? line : line.substring(0, share) + "...")
                .collect(Collectors.joining("; "));
    }

    /** Describes the progress in one line, for people. */
    @Override
    public String toString() {
        return acknowledged
                ? "branch " + id + " (" + participant + "): acknowledged"
                : StuckTransactions.noteOf(id, participant, attempts, lastResult);
    }
}
