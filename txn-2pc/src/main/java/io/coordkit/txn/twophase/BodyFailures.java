package io.coordkit.txn.twophase;

import io.coordkit.CoordException.Kind;
import io.coordkit.txn.TwoPhase.TwoPhaseBody;
import io.coordkit.txn.TxnException;
import java.sql.SQLException;
import org.jdbi.v3.core.statement.StatementContext;
import org.jdbi.v3.core.statement.UnableToExecuteStatementException;

/**
 * Chooses the exception for a statement that has failed in a transaction's body. The timeout closes the connections, and
 * drivers report that as a failure of the network. So after the timeout, the message names the real cause. The
 * application's own exceptions pass unchanged.
 */
final class BodyFailures {
    private BodyFailures() {}

    /** Runs the body, and returns its value. */
    static <T> T call(TwoPhaseBody<T> body, XaTransaction tx) {
        try {
            return body.run(tx);
        } catch (SQLException e) {
            String message = tx.isOverdue()
                    ? timedOut(tx, e)
                    : "The body of transaction '" + tx.gid() + "' failed, and the writes of this run were rolled back: "
                            + e.getMessage();
            throw new TxnException(Kind.REFUSED, message, e);
        } catch (UnableToExecuteStatementException e) {
            StatementContext statement = e.getStatementContext();
            if (tx.isOverdue()
                    && statement != null
                    && tx.hasLent(statement.getConnection())
                    && e.getCause() instanceof SQLException cause) {
                throw new UnableToExecuteStatementException(timedOut(tx, cause), cause, statement);
            }
            throw e;
        }
    }

    private static String timedOut(XaTransaction tx, SQLException cause) {
        return "Transaction '" + tx.gid() + "' has run out of time: its timeout has passed in its body, so its"
                + " connections were closed, and the writes of this run were rolled back. If a statement was waiting for"
                + " a locked row, make all transactions use their databases in the same order. The statement failed"
                + " with: " + cause.getMessage();
    }
}
