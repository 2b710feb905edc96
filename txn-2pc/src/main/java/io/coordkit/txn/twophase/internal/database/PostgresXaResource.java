package io.coordkit.txn.twophase.internal.database;

import io.coordkit.jdbc.internal.xa.XaSession;
import java.sql.SQLException;
import java.sql.SQLTimeoutException;
import javax.transaction.xa.XAException;
import javax.transaction.xa.XAResource;
import javax.transaction.xa.Xid;

/**
 * XA on one connection to PostgreSQL. Until its prepare, a branch is an ordinary transaction there. This class runs that
 * part without the driver's {@link XAResource}, which sends {@code BEGIN} and {@code PREPARE TRANSACTION} in round trips
 * of their own. Only prepared branches are ended by the driver.
 *
 * <p>Error codes are chosen by the SQL state. The driver reports the same code for a lost connection, a missing branch
 * and a rejected statement.
 *
 * <p>A prepare, commit or rollback may wait for a standby. If it is cancelled then, the driver reports success, although
 * a failover could undo it. Such a call fails here, with an unknown result. As thread-safe as the session.
 */
final class PostgresXaResource implements XAResource {
    private static final String NO_SUCH_BRANCH = "42704";

    private final XaSession session;

    /** Whether the connection has a branch that is not prepared. */
    private boolean isOpen;

    PostgresXaResource(XaSession session) {
        this.session = session;
    }

    /** The driver sends {@code BEGIN} together with the next statement. */
    @Override
    public void start(Xid xid, int flags) throws XAException {
        try {
            session.connection().setAutoCommit(false);
            isOpen = true;
        } catch (SQLException e) {
            throw withCode(e, XAException.XAER_RMFAIL);
        }
    }

    @Override
    public void end(Xid xid, int flags) {}

    @Override
    public int prepare(Xid xid) throws XAException {
        endOpen(() -> session.execute(prepareStatement(xid)));
        return XA_OK;
    }

    /** Returns a prepare that follows these statements in the same round trip. If one fails, nothing is prepared. */
    PooledXa.CheckedPrepare preparingAfter(String check) {
        return (xid, timeLeft) -> endOpen(() -> session.executeWithin(timeLeft, check + "; " + prepareStatement(xid)));
    }

    private static String prepareStatement(Xid xid) {
        return "PREPARE TRANSACTION '" + PostgresPrepared.name(xid) + "'";
    }

    @Override
    public void commit(Xid xid, boolean onePhase) throws XAException {
        if (onePhase) {
            endOpen(() -> confirmed(session.connection()::commit));
        } else {
            endPrepared(() -> driver().commit(xid, false));
        }
    }

    @Override
    public void rollback(Xid xid) throws XAException {
        if (isOpen) {
            endOpen(() -> confirmed(session.connection()::rollback));
        } else {
            endPrepared(() -> driver().rollback(xid));
        }
    }

    private XAResource driver() {
        return session.xa();
    }

    private void confirmed(XaSession.Calls call) throws SQLException {
        session.commitBy(() -> {
            try {
                call.run();
                return true;
            } catch (XAException e) {
                throw new SQLException(e);
            }
        });
    }

    /** If the server rejects the call, it has rolled the branch back. */
    private void endOpen(XaSession.Calls call) throws XAException {
        try {
            call.run();
            ended();
        } catch (SQLException e) {
            throw failureOfOpen(e);
        }
    }

    /** Notes that the connection has no open branch any more. */
    void ended() {
        isOpen = false;
    }

    /** Tells a rollback by the server from an unknown result, after a call that should have ended the open branch. */
    static XAException failureOfOpen(SQLException e) {
        String state = e.getSQLState();
        boolean isUnknown = e instanceof SQLTimeoutException || state == null || state.matches("(08|57|58).*");
        return withCode(e, isUnknown ? XAException.XAER_RMFAIL : XAException.XA_RBROLLBACK);
    }

    /** If the call fails, the branch stays prepared, unless the server does not know it. */
    private void endPrepared(XaSession.Calls call) throws XAException {
        try {
            confirmed(call);
        } catch (SQLException e) {
            Throwable cause = e;
            if (e.getCause() instanceof XAException answer) {
                cause = answer.getCause() == null ? answer : answer.getCause();
            }
            boolean isGone = cause instanceof SQLException refusal && NO_SUCH_BRANCH.equals(refusal.getSQLState());
            throw withCode(cause, isGone ? XAException.XAER_NOTA : XAException.XAER_RMFAIL);
        }
    }

    private static XAException withCode(Throwable cause, int code) {
        return XaErrors.failure(code, String.valueOf(cause.getMessage()), cause);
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
