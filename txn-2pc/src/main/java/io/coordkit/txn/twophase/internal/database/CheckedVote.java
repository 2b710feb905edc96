package io.coordkit.txn.twophase.internal.database;

import io.coordkit.jdbc.internal.xa.XaSession;
import java.sql.SQLException;
import javax.transaction.xa.XAException;

/** Checks and prepares a branch on PostgreSQL in one round trip. */
record CheckedVote(XaSession session, PooledXa.CheckedPrepare prepare, BranchXid xid, VotePlan plan) implements Vote {
    @Override
    public boolean includesCheck() {
        return true;
    }

    @Override
    public boolean isForThisThread() {
        return plan.isVoter();
    }

    /** PostgreSQL has no XA end. */
    @Override
    public void end() {}

    @Override
    public BranchState cast() throws XAException, SQLException {
        return plan.inTime(session, () -> {
            prepare.run(xid, plan.timeLeft().get());
            return BranchState.PREPARED;
        });
    }
}
