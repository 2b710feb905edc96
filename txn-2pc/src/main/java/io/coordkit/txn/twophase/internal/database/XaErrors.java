package io.coordkit.txn.twophase.internal.database;

import io.coordkit.internal.logging.Causes;
import io.coordkit.internal.logging.SecretMasking;
import io.coordkit.internal.sql.SqlFailureKind;
import io.coordkit.txn.TxnException;
import io.coordkit.txn.internal.CallFailedException;
import io.coordkit.txn.internal.ServerFailures;
import io.coordkit.txn.spi.BranchReply;
import java.sql.SQLException;
import java.util.Optional;
import javax.transaction.xa.XAException;

/** Tells what the failure of an XA call means for the branch. */
public final class XaErrors {
    private static final String OUT_OF_MEMORY = "53200";

    private XaErrors() {}

    static XAException failure(int code, String message, Throwable cause) {
        XAException failure = new XAException(message);
        failure.errorCode = code;
        failure.initCause(cause);
        return failure;
    }

    /** The failure of a branch that can only be rolled back. */
    static XAException rolledBack(String message, Exception cause) {
        return failure(isConflict(cause) ? XAException.XA_RBDEADLOCK : XAException.XA_RBROLLBACK, message, cause);
    }

    /** Whether the database has rolled the branch back. */
    public static boolean isRollback(XAException e) {
        return e.errorCode >= XAException.XA_RBBASE && e.errorCode <= XAException.XA_RBEND;
    }

    /**
     * Whether a branch has failed because of a concurrent transaction, so that another run may succeed. A lost
     * connection does not count, although the lent connection reports it like a conflict.
     */
    public static boolean isConflict(Throwable failure) {
        return !hasLostConnection(failure)
                && Causes.chain(failure)
                        .anyMatch(cause -> SqlFailureKind.of(cause).isContention()
                                || (cause instanceof XAException xa && xa.errorCode == XAException.XA_RBDEADLOCK));
    }

    /**
     * The end of an abort's reason, if the branch has failed because of the server or the network: a timeout of the
     * server, a lost connection, or too many prepared transactions. Otherwise the exception's class and SQL state, if
     * there is one.
     */
    public static String because(Throwable failure) {
        if (failure instanceof MarkerRow.DeniedException) {
            return ", because " + failure.getMessage();
        }
        Optional<String> limit = SqlFailureKind.exceededLimit(failure);
        if (limit.isPresent()) {
            return ", because its " + limit.get() + " had passed";
        }
        if (hasLostConnection(failure)) {
            return ", because the connection to it was lost";
        }
        return Causes.chain(failure).anyMatch(XaErrors::isTooManyPrepared)
                ? ", because its server has reached max_prepared_transactions"
                : ServerFailures.ofDatabase(failure)
                        .map(cause -> " (" + cause + ")")
                        .orElse("");
    }

    private static boolean hasLostConnection(Throwable failure) {
        return Causes.chain(failure).map(SqlFailureKind::of).anyMatch(SqlFailureKind.LOST_CONNECTION::equals);
    }

    /** PostgreSQL reports this as a lack of memory. Its hint names the setting in every language. */
    private static boolean isTooManyPrepared(Throwable failure) {
        return failure instanceof SQLException sql
                && OUT_OF_MEMORY.equals(sql.getSQLState())
                && String.valueOf(sql.getMessage()).matches("(?s).*prepared[ _]transactions.*");
    }

    /**
     * Whether the database has committed or rolled back the branch without waiting for the decision, but in agreement
     * with it.
     */
    static boolean isAsDecided(XAException e, boolean commit) {
        return e.errorCode == (commit ? XAException.XA_HEURCOM : XAException.XA_HEURRB);
    }

    /**
     * Whether the database has, or may have, committed or rolled back the branch against the decision, at least in
     * part.
     */
    static boolean isAgainstDecision(XAException e, boolean commit) {
        return e.errorCode == (commit ? XAException.XA_HEURRB : XAException.XA_HEURCOM)
                || e.errorCode == XAException.XA_HEURMIX
                || e.errorCode == XAException.XA_HEURHAZ
                || (commit && isRollback(e));
    }

    /**
     * The answer for a branch that the database has ended by itself, perhaps against the decision (a heuristic
     * outcome).
     */
    static BranchReply heuristic(BranchXid xid, XAException e) {
        return new BranchReply.Refused(
                BranchReply.Code.HEURISTIC,
                "the database has ended branch " + xid.branch() + " by itself, perhaps against the decision:" + " "
                        + reason(e));
    }

    /** The exception for an XA call whose result is unknown. */
    public static TxnException unanswered(String database, String call, BranchXid xid, Exception e) {
        if (SqlFailureKind.cause(e).isPresent() && SqlFailureKind.of(e) != SqlFailureKind.LOST_CONNECTION) {
            return new CallFailedException("Database '" + database + "' failed at the " + call + " of " + xid, e);
        }
        return new TxnException(
                "Database '" + database + "' did not answer the " + call + " of " + xid + ": " + reason(e), e);
    }

    /** The exception for a server that may be a replica or an old primary, and may therefore lack prepared branches. */
    public static TxnException readOnly(String database) {
        return new TxnException(
                "The server of database '" + database + "' is read-only, so it cannot tell which branches have ended."
                        + " Make the database's address lead to the primary",
                null);
    }

    /** The database's message without secrets, for logs and exceptions. */
    public static String reason(Exception e) {
        String message = SecretMasking.hide(String.valueOf(e.getMessage()));
        if (e instanceof XAException xa) {
            return "XA error " + xa.errorCode + " (" + meaning(xa) + ")"
                    + (xa.getMessage() == null ? "" : ", " + message);
        }
        return message;
    }

    private static String meaning(XAException e) {
        return switch (e.errorCode) {
            case XAException.XA_RBDEADLOCK -> "rolled back after a conflict with another transaction";
            case XAException.XA_RBTIMEOUT -> "rolled back after a timeout";
            case XAException.XA_HEURCOM -> "committed by itself";
            case XAException.XA_HEURRB -> "rolled back by itself";
            case XAException.XA_HEURMIX -> "committed in part";
            case XAException.XA_HEURHAZ -> "perhaps committed in part";
            case XAException.XAER_NOTA -> "no such branch";
            case XAException.XAER_DUPID -> "the branch exists already";
            case XAException.XAER_PROTO -> "not possible in the branch's state";
            case XAException.XAER_RMFAIL -> "connection lost";
            default -> isRollback(e) ? "rolled back" : "failed in the database";
        };
    }
}
