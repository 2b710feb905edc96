package io.coordkit.jta;

import io.coordkit.internal.framework.ApplicationFramework;
import jakarta.transaction.Status;
import jakarta.transaction.SystemException;
import jakarta.transaction.Transaction;
import jakarta.transaction.TransactionManager;
import java.util.Optional;

/** The JTA transaction in which the application calls a coordinator. */
record JtaCaller(Transaction transaction) implements ApplicationFramework.Caller {
    /** A listener that runs after the end of a transaction has none. */
    static Optional<ApplicationFramework.Caller> of(TransactionManager manager) {
        try {
            int status = manager.getStatus();
            return status == Status.STATUS_ACTIVE || status == Status.STATUS_MARKED_ROLLBACK
                    ? Optional.of(new JtaCaller(manager.getTransaction()))
                    : Optional.empty();
        } catch (SystemException e) {
            throw JtaFramework.failed(e);
        }
    }

    @Override
    public boolean isRollbackOnly() {
        try {
            return transaction.getStatus() != Status.STATUS_ACTIVE;
        } catch (SystemException e) {
            throw JtaFramework.failed(e);
        }
    }

    @Override
    public void setRollbackOnly() {
        try {
            if (!isRollbackOnly()) {
                transaction.setRollbackOnly();
            }
        } catch (SystemException e) {
            throw JtaFramework.failed(e);
        }
    }
}
