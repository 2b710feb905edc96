package io.coordkit.spring.internal.transaction;

import io.coordkit.internal.framework.ApplicationFramework;
import java.sql.SQLException;
import java.util.List;
import javax.sql.DataSource;
import org.springframework.jdbc.datasource.ConnectionHolder;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.transaction.support.TransactionSynchronizationUtils;

/**
 * Runs a transaction without its manager, which cannot use a connection of Coordkit, such as the reserved one. Plain JDBC and
 * {@code JdbcTemplate} need no manager. If the code turns out to need it, the attempt is rolled back. Not thread-safe.
 */
final class AttemptWithoutManager {
    private boolean needsManager;

    private AttemptWithoutManager() {}

    /** Returns true if the transaction has committed, and false if the manager must run it. */
    static boolean commits(ManagedTransactions manager, DataSource ofPart, ApplicationFramework.Transaction transaction)
            throws SQLException {
        List<Object> sessionKeys =
                manager.keys().filter(key -> !key.equals(manager.source())).toList();
        if (sessionKeys.isEmpty()
                || !TransactionSynchronizationManager.getResourceMap().isEmpty()) {
            return false;
        }
        AttemptWithoutManager attempt = new AttemptWithoutManager();
        try {
            transaction.onLentConnection(lent -> {
                try (BoundResources bound = new BoundResources()) {
                    ConnectionHolder shared = new ThreadBoundConnection(lent);
                    bound.replace(manager.source(), shared);
                    bound.replace(DataSourceKeys.of(ofPart), shared);
                    sessionKeys.forEach(key -> bound.beforeUse(key, attempt::giveUp));
                    OtherDataSource.watchAll(bound, transaction);
                    RetriedMethods.watch(bound, transaction);
                    attempt.work(transaction);
                }
                transaction.beforeCommit();
                transaction.allowEnd();
                lent.commit();
            });
            return true;
        } catch (SQLException | RuntimeException e) {
            if (!attempt.needsManager) {
                throw e;
            }
            return false;
        }
    }

    private void work(ApplicationFramework.Transaction transaction) throws SQLException {
        TransactionSynchronizationManager.initSynchronization();
        TransactionSynchronizationManager.setActualTransactionActive(true);
        TransactionSynchronizationManager.registerSynchronization(
                new TransactionBoundary.BeforeSuspension(this::giveUp));
        try {
            transaction.work();
            // The code may have caught the exception, or have published an event.
            if (needsManager
                    || TransactionSynchronizationManager.getSynchronizations().size() > 1) {
                giveUp();
            }
        } finally {
            TransactionSynchronizationUtils.triggerBeforeCompletion();
            TransactionSynchronizationUtils.triggerAfterCompletion(TransactionSynchronization.STATUS_ROLLED_BACK);
            TransactionSynchronizationManager.clear();
        }
    }

    private void giveUp() {
        needsManager = true;
        throw new IllegalStateException(
                "This code needs its transaction manager. It is rolled back, and runs again when the pool"
                        + " has a connection");
    }
}
