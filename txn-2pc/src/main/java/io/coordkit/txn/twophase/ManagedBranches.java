package io.coordkit.txn.twophase;

import io.coordkit.internal.framework.Branches;
import io.coordkit.internal.framework.JoiningSource;
import io.coordkit.txn.TxnAbortedException;
import io.coordkit.txn.TxnException;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.Optional;

/** The branches of a framework's transaction. One commits in one phase, and several by two-phase commit. */
record ManagedBranches(OpenTransaction open) implements Branches {
    @Override
    public Connection connection(JoiningSource source) throws SQLException {
        return open.tx().connection(source);
    }

    @Override
    public void commit() {
        Optional<XaTransaction.OnlyBranch> only = open.tx().onlyBranch();
        if (only.isPresent()) {
            open.commitAlone(only.get());
        } else if (open.tx().connections().size() == 0) {
            open.rollback();
        } else {
            commitInTwoPhases();
        }
    }

    private void commitInTwoPhases() {
        try {
            var _ = open.commit(true, null, null).orElseThrow();
        } catch (TxnAbortedException e) {
            throw open.tx().isOverdue() ? new TxnException(open.tx().outOfTime(), e) : e;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new TxnException("Its thread was interrupted before the decision", e);
        }
    }

    @Override
    public void rollback() {
        open.rollback();
    }
}
