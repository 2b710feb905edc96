package io.coordkit.txn.coordinator;

import io.coordkit.txn.TxnDetails;
import io.coordkit.txn.spi.TxnBranch;

/** The progress of one branch in the second phase. It holds no payload, because it may be kept for long. Immutable. */
record BranchProgress(String id, String participant, boolean acknowledged, int attempts, String lastResult) {
    static BranchProgress of(TxnBranch branch, boolean acknowledged) {
        return new BranchProgress(branch.id(), branch.participant(), acknowledged, 0, "");
    }

    BranchProgress after(int attempt, boolean done, String result) {
        return new BranchProgress(id, participant, acknowledged || done, Math.max(attempts, attempt), result);
    }

    TxnDetails.Branch details() {
        return new TxnDetails.Branch(id, participant, acknowledged, attempts, lastResult);
    }

    /** Describes the progress in one line, for people. */
    @Override
    public String toString() {
        return "branch " + id + " (" + participant + "): "
                + (acknowledged ? "acknowledged" : attempts + " attempts, last " + lastResult);
    }
}
