package io.coordkit.console.internal.txn;

import io.coordkit.txn.BranchAdmin;
import io.coordkit.txn.TxnDetails;
import io.coordkit.txn.internal.OpenBranch;
import io.coordkit.txn.internal.StuckNote;
import io.coordkit.txn.internal.TxnEntry;
import io.coordkit.txn.internal.TxnOperatorView;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * The branches of a transaction that may not have its decision yet, with their rows where the tool can see them.
 *
 * @param isLive whether a coordinator in this process makes the calls
 */
record TxnBranches(TxnEntry entry, List<Waiting> waiting, boolean isInApplication, boolean isLive) {
    /**
     * @param row empty if the participant's database is out of reach, or has no row
     * @param failure its failed calls: from a coordinator in this process, or else from the log's note
     */
    record Waiting(TxnEntry.Branch branch, Optional<OpenBranch> row, Optional<TxnDetails.Branch> failure) {
        boolean hasEnded() {
            return row.filter(OpenBranch::hasEnded).isPresent();
        }
    }

    static TxnBranches read(TxnOperatorView view, TxnEntry entry, Supplier<List<BranchAdmin>> admins) {
        Optional<TxnOperatorView.Progress> progress = TxnViews.progress(view, entry);
        List<TxnDetails.Branch> calls = progress.map(live -> live.branches().stream()
                        .map(TxnOperatorView.Attempts::branch)
                        .toList())
                .orElseGet(() -> StuckNote.branches(entry.status().note()));
        List<String> acknowledged = calls.stream()
                .filter(TxnDetails.Branch::acknowledged)
                .map(TxnDetails.Branch::id)
                .toList();
        List<TxnEntry.Branch> open = TxnViews.open(entry);
        String logIdentity =
                open.isEmpty() || isTwoPhase(entry) ? "" : view.log().identity();
        List<Waiting> waiting = open.stream()
                .filter(branch -> !acknowledged.contains(branch.id()))
                .filter(branch -> !branch.participant().equals(TxnEntry.OPERATOR))
                .map(branch -> new Waiting(
                        branch,
                        isTwoPhase(entry)
                                ? Optional.empty()
                                : OpenBranch.find(admins, entry.gid(), branch.id(), branch.participant(), logIdentity),
                        calls.stream()
                                .filter(call -> call.id().equals(branch.id())
                                        && !call.lastResult().isEmpty())
                                .findFirst()))
                .toList();
        return new TxnBranches(entry, waiting, !view.owners().isEmpty(), progress.isPresent());
    }

    /** Early releases stored no kind. */
    static boolean isTwoPhase(TxnEntry entry) {
        return !List.of("", "tcc").contains(entry.facts().kind());
    }

    Optional<Waiting> find(TxnEntry.Branch branch) {
        return waiting.stream().filter(each -> each.branch().equals(branch)).findFirst();
    }

    /** Those that may still confirm or cancel themselves. */
    List<Waiting> unended() {
        return waiting.stream().filter(each -> !each.hasEnded()).toList();
    }

    /** Returns the failure that an operator should look at first. */
    Optional<TxnDetails.Branch> firstFailure() {
        return unended().stream().flatMap(each -> each.failure().stream()).findFirst();
    }

    /** Returns the rows that an end by force stops. */
    List<OpenBranch> visibleRows() {
        return unended().stream().flatMap(each -> each.row().stream()).toList();
    }

    /**
     * Returns the rows for which the advice is to settle, and not to force. A row that no confirm or cancel has reached
     * cannot be resolved. If its participant runs in another process, that participant may be lost for ever, and force
     * is the only way out.
     */
    List<OpenBranch> toSettle() {
        return visibleRows().stream()
                .filter(open -> isInApplication || open.row().call().isPresent())
                .toList();
    }
}
