package io.coordkit.txn.twophase.internal.database;

import java.sql.SQLException;
import javax.transaction.xa.XAException;
import javax.transaction.xa.XAResource;

/** Ends a branch that was declared read-only with its vote. If it has changed something after all, it is prepared. */
record ReadOnlyVote(PooledXa connection, BranchXid xid) implements Vote {
    @Override
    public void end() throws XAException {
        connection.xa().end(xid, XAResource.TMSUCCESS);
    }

    @Override
    public BranchState cast() throws XAException, SQLException {
        if (!connection.server().hasChanged(connection.session())) {
            connection.xa().rollback(xid); // this releases its locks
            return BranchState.READ_ONLY;
        }
        return connection.xa().prepare(xid) == XAResource.XA_RDONLY ? BranchState.READ_ONLY : BranchState.PREPARED;
    }
}
