package io.coordkit.txn.twophase.internal.database;

import io.coordkit.jdbc.internal.xa.XaSession;
import java.sql.SQLException;
import java.util.function.UnaryOperator;
import javax.transaction.xa.XAException;
import javax.transaction.xa.XAResource;
import javax.transaction.xa.Xid;

/**
 * Corrects the error codes of PostgreSQL's XA driver, by the SQL state of the cause. For example, the driver reports
 * the same code for a lost connection, a missing branch and a refused statement.
 *
 * <p>A prepare, commit or rollback may wait for a standby. If it is cancelled then, the driver reports success, although
 * a failover could undo it. Such a call fails here, with an unknown result. As thread-safe as the session.
 */
record PostgresXaResource(XaSession session) implements XAResource {
    private static final String NO_SUCH_BRANCH = "42704";

    /** The driver also prepares the branch if it answers that the branch was read-only and has ended. */
    @Override
    public int prepare(Xid xid) throws XAException {
        confirmed(() -> driver().prepare(xid), PostgresXaResource::unprepared);
        return XA_OK;
    }

    @Override
    public void commit(Xid xid, boolean onePhase) throws XAException {
        confirmed(() -> driver().commit(xid, onePhase), e -> onePhase ? unprepared(e) : prepared(e));
    }

    @Override
    public void rollback(Xid xid) throws XAException {
        confirmed(() -> driver().rollback(xid), PostgresXaResource::prepared);
    }

    private XAResource driver() {
        return session.xa();
    }

    @FunctionalInterface
    private interface XaCall {
        void run() throws XAException;
    }

    /** @param corrected corrects the code of the driver's failure */
    private void confirmed(XaCall call, UnaryOperator<XAException> corrected) throws XAException {
        try {
            session.commitBy(() -> {
                try {
                    call.run();
                    return true;
                } catch (XAException e) {
                    throw new SQLException(e);
                }
            });
        } catch (SQLException e) {
            throw e.getCause() instanceof XAException answer
                    ? corrected.apply(answer)
                    : withCode(e, XAException.XAER_RMFAIL);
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

    private static XAException withCode(Exception e, int code) {
        Throwable cause = e instanceof XAException && e.getCause() != null ? e.getCause() : e;
        XAException corrected = new XAException(cause.getMessage());
        corrected.errorCode = code;
        corrected.initCause(cause);
        return corrected;
    }

    @Override
    public void start(Xid xid, int flags) throws XAException {
        driver().start(xid, flags);
    }

    @Override
    public void end(Xid xid, int flags) throws XAException {
        driver().end(xid, flags);
    }

    @Override
    public void forget(Xid xid) throws XAException {
        driver().forget(xid);
    }

    @Override
    public Xid[] recover(int flag) throws XAException {
        return driver().recover(flag);
    }

    @Override
    public boolean isSameRM(XAResource other) throws XAException {
        return driver().isSameRM(other);
    }

    @Override
    public int getTransactionTimeout() throws XAException {
        return driver().getTransactionTimeout();
    }

    @Override
    public boolean setTransactionTimeout(int seconds) throws XAException {
        return driver().setTransactionTimeout(seconds);
    }
}
