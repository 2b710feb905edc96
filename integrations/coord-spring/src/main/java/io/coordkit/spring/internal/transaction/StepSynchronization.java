package io.coordkit.spring.internal.transaction;

import io.coordkit.internal.framework.ApplicationFramework;
import io.coordkit.txn.RefusedException;
import io.coordkit.txn.TxnException;
import java.sql.SQLException;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.springframework.transaction.TransactionStatus;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/**
 * Runs the work in one transaction of Spring, and Coordkit's last statements after all listeners and delayed writes. Its
 * callbacks throw no {@code TransactionException}, because Spring does not roll back after those. Not thread-safe.
 */
final class StepSynchronization {
    private final ApplicationFramework.Transaction transaction;
    private final boolean flushes;
    private boolean hasWorked;
    private @Nullable Exception failure;

    /** @param flushes false for a manager of JDBC, whose flush fails if the code has read with JPA in another database */
    StepSynchronization(ApplicationFramework.Transaction transaction, boolean flushes) {
        this.flushes = flushes;
        this.transaction = transaction;
    }

    /** A part of the transaction. */
    @FunctionalInterface
    interface Part {
        void run() throws SQLException;
    }

    /** Runs the preparation and the work in the open transaction, and registers the check for its commit. */
    void run(TransactionStatus status, Part preparation) {
        remembering(() -> {
            preparation.run();
            transaction.work();
            hasWorked = true;
            requireUnmarked(status);
        });
        // Among equal orders, the callback that is registered last runs last: after listeners and MyBatis's batches.
        TransactionSynchronizationManager.registerSynchronization(new TransactionSynchronization() {
            @Override
            public void beforeCommit(boolean readOnly) {
                remembering(() -> {
                    requireUnmarked(status);
                    if (flushes) {
                        status.flush();
                    }
                    transaction.beforeCommit();
                });
            }
        });
    }

    private static void requireUnmarked(TransactionStatus status) {
        Optional<String> demand = CallerRollback.pending();
        if (demand.isPresent()) {
            throw new TxnException(
                    demand.get() + ". It ran inside a step, once or inTransaction, so that code is rolled back"
                            + " too. Run the TCC transaction before that code, and pass it the outcome",
                    null);
        }
        if (status.isRollbackOnly() || ThreadBoundConnection.isAnyRollbackOnly()) {
            throw new TxnException(
                    "The code has returned, but its transaction is marked as rollback-only. Probably it has caught"
                            + " an exception of JPA or of a @Transactional method. Let that exception pass",
                    null);
        }
    }

    private void remembering(Part part) {
        try {
            part.run();
        } catch (SQLException | RuntimeException e) {
            failure = e;
            throw new IllegalStateException("The transaction is rolled back", e);
        }
    }

    /**
     * Returns why the transaction has failed, or throws that if it is checked. If the rollback fails too, Spring reports
     * only that.
     */
    RuntimeException firstFailure(RuntimeException reported) throws SQLException {
        if (failure instanceof SQLException checked) {
            throw checked;
        }
        RuntimeException first = failure instanceof RuntimeException own ? own : reported;
        return hasWorked && first instanceof RefusedException // a callback can also throw this in a confirm
                ? new TxnException("A callback of the transaction has refused. Only the step itself may refuse", first)
                : first;
    }
}
