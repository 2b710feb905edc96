package io.coordkit.txn.coordinator.internal;

import io.coordkit.internal.sql.RowUpdate;

/** The branch in the log's own database that a {@link LastResourceCommit} asks last. */
public interface DecidingBranch {
    /** The branch's ID in its transaction. */
    String id();

    /**
     * Makes the branch answer the coming request for its vote by a commit, together with this insert of the decision. If
     * the database rejects the insert, the branch prepares instead.
     */
    void decideWith(RowUpdate insert);

    /** Has that commit cancelled if it still runs on another thread. Does not wait, and the commit may still succeed. */
    void abandon();

    /** False if the branch was not asked for that commit, or if the database has rejected the insert. */
    boolean mayHaveDecided();

    /** Whether the database has confirmed that commit. */
    boolean hasDecided();
}
