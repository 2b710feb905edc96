package io.coordkit.spring.internal.transaction;

import io.coordkit.internal.framework.ApplicationFramework;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/**
 * A callback whose failure after the commit is only logged. Spring would skip all later callbacks. In a list of
 * confirms, those belong to other orders.
 *
 * <p>After a failed commit, the callback learns what Coordkit knows. Some managers take each such failure for a rollback,
 * and others for unknown. But Coordkit's last write may be part of that commit. It is rejected in ordinary situations,
 * such as a cancelled saga, and it may still wait for its row when the connection is lost.
 */
record IsolatedCallback(TransactionSynchronization callback, ApplicationFramework.Transaction transaction)
        implements TransactionSynchronization {
    private static final Logger log = LoggerFactory.getLogger(IsolatedCallback.class);

    /** Wraps the callbacks of this thread's transaction, except one. Call this in its {@code beforeCompletion}. */
    static void wrapAllExcept(TransactionSynchronization own, ApplicationFramework.Transaction transaction) {
        List<TransactionSynchronization> all = TransactionSynchronizationManager.getSynchronizations();
        TransactionSynchronizationManager.clearSynchronization();
        TransactionSynchronizationManager.initSynchronization();
        for (TransactionSynchronization each : all) {
            TransactionSynchronizationManager.registerSynchronization(
                    each.equals(own) ? each : new IsolatedCallback(each, transaction));
        }
    }

    @Override
    public void afterCommit() {
        try {
            callback.afterCommit();
        } catch (Exception e) { // Kotlin and Lombok also throw undeclared exceptions
            log.warn("A callback has failed after the commit. The commit stays, and the other callbacks run", e);
        }
    }

    @Override
    public int getOrder() {
        return callback.getOrder();
    }

    @Override
    public void suspend() {
        callback.suspend();
    }

    @Override
    public void resume() {
        callback.resume();
    }

    @Override
    public void flush() {
        callback.flush();
    }

    @Override
    public void afterCompletion(int status) {
        callback.afterCompletion(
                transaction.isCommitRefused()
                        ? STATUS_ROLLED_BACK
                        : transaction.isCommitInDoubt() ? STATUS_UNKNOWN : status);
    }
}
