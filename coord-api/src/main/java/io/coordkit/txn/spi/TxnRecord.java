package io.coordkit.txn.spi;

import io.coordkit.txn.TxnState;
import io.coordkit.txn.internal.TxnNames;
import java.time.Instant;
import java.util.List;

/**
 * The complete entry of one decided transaction in the log. Immutable.
 *
 * @param reason why the transaction was aborted; empty for a commit
 * @param epoch 1 when the transaction is decided, and one more for each time that a coordinator claims it
 * @param coordinator the coordinator that carries out the decision
 * @param deadline the deadline of the transaction by the log's clock; no commit was written after it
 * @param branches the branches to which the decision applies. All other branches of this gid must be cancelled
 */
public record TxnRecord(
        String gid,
        TxnState state,
        String reason,
        long epoch,
        String coordinator,
        Instant deadline,
        List<TxnBranch> branches) {
    public TxnRecord {
        TxnNames.gid(gid);
        TxnNames.coordinator(coordinator);
        if (epoch < 1) {
            throw new IllegalArgumentException("epoch must be 1 or greater, was " + epoch);
        }
        branches = List.copyOf(branches);
    }

    /** Returns the decision, with the reason of an abort. */
    public Decision decision() {
        return state.isCommit() ? Decision.COMMIT : Decision.abort(reason);
    }

    /** Whether the decision has a branch with that ID. {@link InquiryReply#to} compares the whole branch. */
    public boolean includes(String branch) {
        return branches.stream().anyMatch(each -> each.id().equals(branch));
    }
}
