package io.coordkit.txn.twophase.internal.database;

import io.coordkit.internal.snapshot.SnapshotWatch;
import io.coordkit.jdbc.internal.runner.CommitBlocker;
import io.coordkit.jdbc.internal.runner.RestrictedConnection;
import java.sql.Connection;
import java.sql.SQLException;
import javax.transaction.xa.XAException;

/** The connection of a branch as the transaction's body gets it, and what the body has done there. Thread-safe. */
final class BranchBody {
    private final PooledXa connection;
    private final SessionWatch watch;
    private final CommitBlocker blocker;
    private final RestrictedConnection lent;

    BranchBody(PooledXa connection, String gid, BranchMode mode, SnapshotWatch.Restart restart) {
        this.connection = connection;
        this.watch = new SessionWatch(connection.forBody(), connection.server());
        this.blocker = new CommitBlocker(watch.connection(), gid, inDoubt -> {});
        Connection watched = switch (mode.access()) {
            case READ_ONLY, READING -> watch.connection();
            case WRITING -> SnapshotWatch.onBranch(watch.connection(), restart);
            case GUARDED -> SnapshotWatch.onLent(watch.connection(), false);
        };
        this.lent = new RestrictedConnection(watched, blocker);
    }

    Connection lent() {
        return lent.connection();
    }

    /** Rejects new statements, and waits for the running one. */
    void takeBack() {
        lent.takeBack();
    }

    /** Rejects new statements. Does not wait for the running one, because the connection is about to be closed. */
    void revoke() {
        lent.revoke();
    }

    boolean hasChangedSession() {
        return watch.hasChanged();
    }

    /**
     * Checks that the branch still contains everything that the body has written, and restores the role of the account.
     * After a deadlock, H2 has rolled back the earlier writes, and would prepare only the later ones. After any failed
     * statement, PostgreSQL would roll back the branch when it is told to prepare or commit it, and report success.
     *
     * @param voteChecks whether the server's part of this travels with the vote
     */
    void finish(boolean voteChecks) throws XAException, SQLException {
        if (voteChecks && !blocker.hasSeenFailure()) { // after a failed statement, our error must name that failure
            requireCommittable(() -> {});
        } else {
            requireCommittable(() -> connection.server().requireCommittable(connection));
            connection.server().restoreRole(connection, watch.hasChanged());
        }
    }

    private void requireCommittable(CommitBlocker.Check check) throws XAException {
        try {
            blocker.requireSentBatches();
            blocker.requireCommittable(check);
        } catch (SQLException e) {
            throw XaErrors.rolledBack(String.valueOf(e.getMessage()), e);
        }
    }
}
