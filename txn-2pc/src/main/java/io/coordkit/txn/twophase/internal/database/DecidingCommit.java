package io.coordkit.txn.twophase.internal.database;

import io.coordkit.internal.sql.RowUpdate;
import io.coordkit.txn.coordinator.internal.LocatedLog;
import java.sql.SQLException;
import java.time.Duration;
import javax.transaction.xa.XAException;

/**
 * Commits the open branch of one connection together with the insert of its transaction's decision. Both travel in one
 * round trip, so a coordinator that freezes never keeps the log's row locked. As thread-safe as the session.
 */
interface DecidingCommit {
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

    /** Lets the branch stay open while the others vote. Either {@link #run} or {@link #withdraw} must follow. */
    default void hold(Duration timeLeft) throws XAException, SQLException {}

    /** After a failure, close the connection: only the log knows the result. */
    Result run(BranchXid xid, RowUpdate insert, Duration timeLeft) throws XAException;

    /** Call this before the rollback of a branch that was {@linkplain #hold held}. */
    default void withdraw(BranchXid xid) {}

    /** Undoes what {@link #hold} has changed in the session. Call this after each branch has ended. */
    default void reset() throws SQLException {}
}
