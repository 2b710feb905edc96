package io.coordkit.txn.twophase.internal.database;

/** Where an {@link XaBranch} is on its way from the first statement to its end. */
enum BranchState {
    /** The transaction's body can write. */
    ACTIVE,
    /** Only Coordkit can still write. */
    BODY_FINISHED,
    /** The last resource stays open while the others vote; see {@link DecidingVote}. */
    HELD,
    /** The last resource has been asked to commit with the decision. It is never asked again. */
    DECIDING,
    /** After the XA end. Only the vote or the transaction's outcome ends the branch. */
    IDLE,
    PREPARED,
    /** The branch changed nothing and ended with its vote. */
    READ_ONLY,
    /** The branch has committed with its vote, together with the decision. */
    DECIDED,
    /** The branch was committed or rolled back as it was told. */
    ENDED,
    /** The connection was closed while the branch was active. */
    ABORTED;

    /** Whether the transaction's timeout may close the connection. */
    boolean isActive() {
        return this == ACTIVE || this == BODY_FINISHED;
    }

    boolean needsXaEnd() {
        return isActive() || this == HELD || this == DECIDING;
    }

    /** Whether the server rolls the branch back as soon as it notices that the connection is closed. */
    boolean isUnprepared() {
        return needsXaEnd() || this == IDLE;
    }

    /** Whether the connection has no branch any more. */
    boolean isOver() {
        return this == READ_ONLY || this == DECIDED || this == ENDED;
    }
}
