package io.coordkit.txn.twophase.internal.database;

import io.coordkit.internal.sql.SqlFailureKind;
import io.coordkit.jdbc.internal.xa.XaSession;
import java.sql.SQLException;
import javax.transaction.xa.XAException;
import javax.transaction.xa.XAResource;
import org.jspecify.annotations.Nullable;

/**
 * Prepares a branch through its driver. On MySQL and MariaDB, it then checks the {@link ReadOnlyFlags}.
 *
 * @param plan null for a participant's branch
 */
record DriverVote(
        PooledXa connection,
        BranchXid xid,
        PreparedBranches prepared,
        MarkerRow marker,
        @Nullable VotePlan plan) implements Vote {

    /** Only on MySQL. A call to H2 has no timeout, and one to MariaDB must not be cancelled. */
    @Override
    public boolean isForThisThread() {
        return plan != null && plan.isVoter() && connection.server().detachesBranches();
    }

    @Override
    public void end() throws XAException, SQLException {
        if (plan != null && plan.keepsLocks() && connection.server().detachesBranches()) {
            writeMarker();
        }
        call(() -> {
            connection.xa().end(xid, XAResource.TMSUCCESS);
            return true;
        });
    }

    private void writeMarker() throws XAException {
        try {
            marker.write(connection.session());
        } catch (SQLException | RuntimeException e) { // drivers throw both
            throw XaErrors.rolledBack(
                    "it could not write the marker row that keeps its locks. Look for a dump that locks tables. If the"
                            + " branch needs no locks, call readOnly(...) on the transaction. Cause: "
                            + SqlFailureKind.reason(e),
                    e);
        }
    }

    @Override
    public BranchState cast() throws XAException, SQLException {
        if (call(() -> connection.xa().prepare(xid)) == XAResource.XA_RDONLY) {
            return BranchState.READ_ONLY;
        }
        ReadOnlyFlags flags = connection.flags();
        if (flags != null && haveTurnedReadOnly(flags) && !prepared.isWritableServerOf(connection)) {
            throw new ReadOnlyServerException(plan != null);
        }
        return BranchState.PREPARED;
    }

    private boolean haveTurnedReadOnly(ReadOnlyFlags flags) throws XAException, SQLException {
        XaSession session = connection.session();
        return plan == null
                ? flags.haveTurnedReadOnly(session)
                : plan.inTime(session, () -> flags.haveTurnedReadOnly(session));
    }

    private <T> T call(XaSession.XaCall<T> ofDriver) throws XAException, SQLException {
        XaSession session = connection.session();
        if (plan == null) {
            return ofDriver.run();
        }
        return plan.inTime(session, isForThisThread() ? () -> session.watched(ofDriver) : ofDriver);
    }

    /** The server has prepared the branch, but has become read-only. See {@link ReadOnlyFlags}. */
    static final class ReadOnlyServerException extends XAException {
        private static final long serialVersionUID = 1L;

        /** False for a participant's branch. Another instance may have listed it in time, and voted yes. */
        final boolean isOnlyVote;

        ReadOnlyServerException(boolean isOnlyVote) {
            super("its server has become read-only");
            this.errorCode = XAException.XAER_RMERR;
            this.isOnlyVote = isOnlyVote;
        }
    }
}
