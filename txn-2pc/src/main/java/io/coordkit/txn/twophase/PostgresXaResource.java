package io.coordkit.txn.twophase;

import java.sql.SQLException;
import javax.transaction.xa.XAException;
import javax.transaction.xa.XAResource;
import javax.transaction.xa.Xid;

/**
 * Corrects the error codes of PostgreSQL's XA driver, by the SQL state of the cause. For example, the driver reports
 * the same code for a lost connection, a missing branch and a refused statement. As thread-safe as the driver's object.
 */
record PostgresXaResource(XAResource driver) implements XAResource {
    private static final String NO_SUCH_BRANCH = "42704";

    /** The driver also prepares the branch if it answers that the branch was read-only and has ended. */
    @Override
    public int prepare(Xid xid) throws XAException {
        try {
            driver.prepare(xid);
            return XA_OK;
        } catch (XAException e) {
            throw unprepared(e);
        }
    }

    @Override
    public void commit(Xid xid, boolean onePhase) throws XAException {
        try {
            driver.commit(xid, onePhase);
        } catch (XAException e) {
            throw onePhase ? unprepared(e) : prepared(e);
        }
    }

    @Override
    public void rollback(Xid xid) throws XAException {
        try {
            driver.rollback(xid);
        } catch (XAException e) {
            throw prepared(e);
        }
    }

    /**
     * The failure of a call about a branch that is not prepared yet. If the server has refused the call, it has rolled
     * the branch back.
     */
    private static XAException unprepared(XAException e) {
        String state = state(e);
        if (state.isEmpty()) {
            return e;
        }
        boolean isUnknown = state.startsWith("08") || state.startsWith("57") || state.startsWith("58");
        return withCode(e, isUnknown ? XAException.XAER_RMFAIL : XAException.XA_RBROLLBACK);
    }

    /** The failure of a call about a prepared branch. The branch stays prepared, unless the server does not know it. */
    private static XAException prepared(XAException e) {
        return withCode(e, state(e).equals(NO_SUCH_BRANCH) ? XAException.XAER_NOTA : XAException.XAER_RMFAIL);
    }

    /** The SQL state of the cause; empty if the server has not caused the failure. */
    private static String state(XAException e) {
        return e.getCause() instanceof SQLException cause ? String.valueOf(cause.getSQLState()) : "";
    }

    private static XAException withCode(XAException e, int code) {
        Throwable cause = e.getCause() == null ? e : e.getCause();
        XAException corrected = new XAException(cause.getMessage());
        corrected.errorCode = code;
        corrected.initCause(cause);
        return corrected;
    }

    @Override
    public void start(Xid xid, int flags) throws XAException {
        driver.start(xid, flags);
    }

    @Override
    public void end(Xid xid, int flags) throws XAException {
        driver.end(xid, flags);
    }

    @Override
    public void forget(Xid xid) throws XAException {
        driver.forget(xid);
    }

    @Override
    public Xid[] recover(int flag) throws XAException {
        return driver.recover(flag);
    }

    @Override
    public boolean isSameRM(XAResource other) throws XAException {
        return driver.isSameRM(other);
    }

    @Override
    public int getTransactionTimeout() throws XAException {
        return driver.getTransactionTimeout();
    }

    @Override
    public boolean setTransactionTimeout(int seconds) throws XAException {
        return driver.setTransactionTimeout(seconds);
    }
}
