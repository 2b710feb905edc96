package io.coordkit.txn.twophase;

import io.coordkit.txn.core.internal.JdbiParseCache;
import java.sql.Connection;
import java.sql.SQLException;
import org.jdbi.v3.core.Handle;
import org.jdbi.v3.core.Handles;
import org.jdbi.v3.core.Jdbi;
import org.jdbi.v3.core.transaction.DelegatingTransactionHandler;
import org.jdbi.v3.core.transaction.LocalTransactionHandler;
import org.jdbi.v3.core.transaction.TransactionHandler;

/**
 * Jdbi on the connection of a branch. Its handles reject {@code afterCommit} and {@code afterRollback}, because another
 * process may end the branch, and the action would then never run.
 */
final class BranchHandles extends DelegatingTransactionHandler {
    /** Jdbi's methods for actions are among this many callers of {@link #isInTransaction}. */
    private static final int CALLERS = 6;

    private BranchHandles(TransactionHandler local) {
        super(local);
    }

    static Jdbi on(Connection lent) {
        Jdbi jdbi = JdbiParseCache.sharedWith(Jdbi.create(() -> lent));
        jdbi.getConfig(Handles.class).setForceEndTransactions(false); // the coordinator ends the open transaction
        return jdbi.setTransactionHandler(new BranchHandles(LocalTransactionHandler.binding()));
    }

    @Override
    public TransactionHandler specialize(Handle handle) throws SQLException {
        return new BranchHandles(getDelegate().specialize(handle));
    }

    /**
     * Jdbi calls this before it accepts an action. Only the call stack shows that, because {@link Handle} cannot be
     * extended and hides its actions. {@code BranchHandlesTest} fails if Jdbi changes these calls.
     */
    @Override
    public boolean isInTransaction(Handle handle) {
        if (StackWalker.getInstance().walk(frames -> frames.limit(CALLERS).anyMatch(BranchHandles::addsAction))) {
            throw new UnsupportedOperationException("afterCommit and afterRollback are not available in two-phase"
                    + " commit, because another process may end the transaction. Run the action when the coordinator's"
                    + " run has returned the outcome");
        }
        return super.isInTransaction(handle);
    }

    private static boolean addsAction(StackWalker.StackFrame frame) {
        return frame.getClassName().equals(Handle.class.getName())
                && frame.getMethodName().startsWith("after");
    }
}
