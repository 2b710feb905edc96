package io.coordkit.txn.twophase.internal.database;

import io.coordkit.internal.sql.RowUpdate;
import io.coordkit.txn.coordinator.internal.LocatedLog;
import java.sql.SQLException;
import java.time.Duration;
import javax.transaction.xa.XAException;

/**
 * Commits the open branch of one connection together with the insert of its transaction's decision. As thread-safe
 * as the session.
 */
interface DecidingCommit {
    /** For a connection whose branches are always prepared. */
    DecidingCommit NEVER = new DecidingCommit() {
        @Override
        public boolean isPossible(LocatedLog log, Duration timeLeftAtBegin, Duration timeLeft) {
            return false;
        }

        @Override
        public Result run(BranchXid xid, RowUpdate insert, VotePlan plan) {
            return Result.REJECTED;
        }
    };

    enum Result {
        COMMITTED,

        /** The server has rejected the insert. The branch is still open, and can be prepared. */
        REJECTED,

        /** The log already has a decision. The branch is still open, and must be rolled back. */
        ALREADY_DECIDED
    }

    /**
     * Whether a branch can write to this log, and can stay open while the others vote.
     *
     * @param timeLeftAtBegin the rest of the transaction's timeout when the branch began
     */
    boolean isPossible(LocatedLog log, Duration timeLeftAtBegin, Duration timeLeft);

    /** Lets the branch stay open while the others vote. Either {@link #run} or a rollback must follow. */
    default void hold(Duration timeLeft) throws XAException, SQLException {}

    /** After a failure, close the connection: only the log knows the result. */
    Result run(BranchXid xid, RowUpdate insert, VotePlan plan) throws XAException, SQLException;
}
