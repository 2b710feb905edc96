package io.coordkit.txn.twophase.internal.database;

import java.sql.SQLException;
import javax.transaction.xa.XAException;

/** The vote of the last resource, which commits together with the decision instead of preparing. Immutable. */
record DecidingVote(DecidingCommit commit, BranchXid xid, VotePlan plan, VotePlan.Decision decision) {
    /** Returns false if the server has rejected the insert. The branch is then still open, and must prepare. */
    boolean cast() throws XAException, SQLException {
        DecidingCommit.Result result = commit.run(xid, decision.insert(), plan);
        if (result == DecidingCommit.Result.COMMITTED) {
            return true;
        }
        decision.rejected();
        if (result == DecidingCommit.Result.ALREADY_DECIDED) {
            throw new AlreadyDecidedException();
        }
        return false;
    }

    /** The last resource has found a decision about its gid in the log, and must be rolled back. */
    static final class AlreadyDecidedException extends XAException {
        private static final long serialVersionUID = 1L;

        AlreadyDecidedException() {
            super("its transaction is already decided");
            this.errorCode = XAException.XAER_RMERR;
        }
    }
}
