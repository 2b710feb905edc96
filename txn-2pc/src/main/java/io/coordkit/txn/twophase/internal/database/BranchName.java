package io.coordkit.txn.twophase.internal.database;

import io.coordkit.txn.spi.BranchCall;
import io.coordkit.txn.spi.Inquiry;

/**
 * Identifies a participant's branch by the transaction's global ID (gid) and the branch's ID in that transaction. All
 * calls about the branch contain both.
 */
public record BranchName(String gid, String branch) {
    public static BranchName of(BranchCall call) {
        return new BranchName(call.gid(), call.branch());
    }

    public static BranchName of(Inquiry inquiry) {
        return new BranchName(inquiry.gid(), inquiry.branch());
    }

    public static BranchName of(BranchXid xid) {
        return new BranchName(xid.gid(), xid.number());
    }

    @Override
    public String toString() {
        return "gid=" + gid + " branch=" + branch;
    }
}
