package io.coordkit.txn.spi;

import io.coordkit.txn.TxnException;
import java.sql.Connection;
import java.sql.SQLException;

/**
 * A transaction log in a database to which applications can write as well. So an application's writes and the decision
 * can be committed in one database transaction. Thread-safe.
 */
public interface TransactionalLog extends TxnLog {

    /**
     * Does the work and writes the decision in one database transaction. If the gid is already decided, the work has no
     * effect. If the deadline has passed, the log writes an abort instead of the commit, and the work has no effect
     * either.
     *
     * <p>In the database transaction, the work comes first and the decision last. A participant that asks for the
     * outcome must wait while the decision is written but not yet committed. With this order, it waits only for the
     * commit, and not for the work.
     *
     * @param commit a proposal to commit
     * @param work runs again if the database rolled it back because of another transaction
     * @return the entry in the log
     * @throws WorkFailedException if the work failed. Neither the work nor the decision has been written
     * @throws TxnException if the outcome is unknown
     */
    TxnRecord decide(TxnProposal commit, Work work);

    /**
     * Does the same as {@link #decide(TxnProposal, Work)}, and stores these facts if this call writes the decision.
     * This default implementation does not store them.
     */
    default TxnRecord decide(TxnProposal commit, TxnFacts facts, Work work) {
        return decide(commit, work);
    }

    /** Writes of an application that are committed together with a decision. */
    @FunctionalInterface
    interface Work {
        /** Does the work in the transaction that is open on the connection. */
        void run(Connection connection) throws SQLException;
    }

    /** Thrown when the work has failed and was rolled back. */
    final class WorkFailedException extends TxnException {
        private static final long serialVersionUID = 1L;

        /**
         * Creates the exception for a transaction.
         *
         * @param cause the exception that the work threw
         */
        public WorkFailedException(String gid, Exception cause) {
            super(Kind.REFUSED, "The local work of transaction '" + gid + "' failed: " + cause, cause);
        }
    }
}
