package io.coordkit.jta;

import jakarta.transaction.RollbackException;
import jakarta.transaction.SystemException;
import jakarta.transaction.Transaction;
import java.util.function.BooleanSupplier;
import javax.transaction.xa.XAException;
import javax.transaction.xa.XAResource;
import javax.transaction.xa.Xid;

/**
 * Runs Coordkit's last statements after all listeners and Hibernate's flush. JTA has no callback for that moment, so this
 * is a resource without data. Narayana asks it first, while the connection is still in the transaction. It votes
 * "read-only", so the database still commits in one phase, and the manager writes no log. Thread-safe.
 */
final class LastCheck implements XAResource {
    private final BooleanSupplier mayCommit;
    private final Runnable beforeRollback;

    private LastCheck(BooleanSupplier mayCommit, Runnable beforeRollback) {
        this.mayCommit = mayCommit;
        this.beforeRollback = beforeRollback;
    }

    /**
     * Call this before the transaction has a connection.
     *
     * @param beforeRollback runs on the manager's thread after a timeout
     * @return false for another manager than Narayana, which may release the connection before it asks for votes
     */
    static boolean enlist(Transaction transaction, BooleanSupplier mayCommit, Runnable beforeRollback)
            throws RollbackException, SystemException {
        return transaction.getClass().getName().startsWith("com.arjuna.ats.internal.jta.transaction.arjunacore.")
                && transaction.enlistResource(new LastCheck(mayCommit, beforeRollback));
    }

    @Override
    public int prepare(Xid xid) throws XAException {
        if (!mayCommit.getAsBoolean()) {
            throw new XAException(XAException.XA_RBROLLBACK);
        }
        return XA_RDONLY;
    }

    /** Only called if this is the only resource. The connection is then not in the transaction. */
    @Override
    public void commit(Xid xid, boolean isOnePhase) throws XAException {
        throw new XAException(XAException.XA_RBROLLBACK);
    }

    @Override
    public void rollback(Xid xid) {
        beforeRollback.run();
    }

    @Override
    public void start(Xid xid, int flags) {}

    @Override
    public void end(Xid xid, int flags) {}

    @Override
    public void forget(Xid xid) {}

    @Override
    public Xid[] recover(int flags) {
        return new Xid[0];
    }

    @Override
    public boolean isSameRM(XAResource other) {
        return equals(other);
    }

    @Override
    public int getTransactionTimeout() {
        return 0;
    }

    @Override
    public boolean setTransactionTimeout(int seconds) {
        return false;
    }
}
