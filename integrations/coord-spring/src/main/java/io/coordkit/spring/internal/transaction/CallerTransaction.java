package io.coordkit.spring.internal.transaction;

import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/**
 * The Spring transaction that a caller of Coordkit has begun. This class can only be used if {@code spring-tx} is on
 * the class path.
 */
public final class CallerTransaction {
    private CallerTransaction() {}

    /** Returns whether the current thread has a transaction that has not ended. */
    public static boolean isOpen() {
        // A transaction still counts as active while it calls its afterCompletion methods.
        return TransactionSynchronizationManager.isActualTransactionActive()
                && TransactionSynchronizationManager.isSynchronizationActive();
    }

    /** See {@link io.coordkit.internal.framework.ApplicationFramework#afterEnd}. */
    static void afterEnd(Runnable wait) {
        if (!isOpen() || TransactionSynchronizationManager.isCurrentTransactionReadOnly()) {
            wait.run();
            return;
        }
        TransactionSynchronizationManager.registerSynchronization(new TransactionSynchronization() {
            @Override
            public int getOrder() {
                return HIGHEST_PRECEDENCE;
            }

            @Override
            public void afterCommit() { // before the application's listeners, which may read the effects
                wait.run();
            }

            @Override
            public void afterCompletion(int status) {
                if (status != STATUS_COMMITTED) {
                    wait.run();
                }
            }
        });
    }

    /**
     * Releases a lock when the transaction of the current thread has ended, or at once if there is none. If the check
     * before the commit throws an exception, the transaction is rolled back.
     */
    public static void releaseAfter(Runnable check, Runnable release) {
        if (!isOpen()) {
            release.run();
            return;
        }
        TransactionSynchronizationManager.registerSynchronization(new TransactionSynchronization() {
            @Override
            public void beforeCommit(boolean readOnly) {
                check.run();
            }

            @Override
            public void afterCompletion(int status) {
                release.run();
            }
        });
    }
}
