package io.coordkit.txn.twophase.internal.database;

import java.sql.SQLException;
import javax.transaction.xa.XAException;

/**
 * One way in which a branch prepares. It makes the calls to the server, and {@link XaBranch} keeps the state. A
 * {@link DecidingVote} can come before it. Immutable.
 */
sealed interface Vote permits DriverVote, ReadOnlyVote, CheckedVote {
    /** Whether the server's check of the branch travels with the vote, which saves a round trip. */
    default boolean includesCheck() {
        return false;
    }

    /** Whether this thread may make the calls itself; see {@link VotePlan#voter}. */
    default boolean isForThisThread() {
        return false;
    }

    /** Ends the writes of the branch (XA end). */
    void end() throws XAException, SQLException;

    /** Call this after {@link #end}. Returns the branch's new state. */
    BranchState cast() throws XAException, SQLException;
}
