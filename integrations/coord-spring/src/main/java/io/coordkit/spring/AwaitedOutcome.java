package io.coordkit.spring;

import io.coordkit.spring.internal.transaction.CallerTransaction;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/**
 * Marks the Spring transaction in which {@code runOnce} runs a gid. An unknown outcome of that run must not roll this
 * transaction back yet, because {@code runOnce} may still find a commit in the log. The mark is a synchronization, so
 * other transactions that the work begins do not see it. Not thread-safe.
 */
final class AwaitedOutcome implements TransactionSynchronization, AutoCloseable {
    private final String gid;
    private boolean open = true;
    private boolean wasUnknown;

    private AwaitedOutcome(String gid) {
        this.gid = gid;
    }

    /** Marks the transaction of the current thread, if there is one, until the result is closed. */
    static AwaitedOutcome of(String gid) {
        AwaitedOutcome mark = new AwaitedOutcome(gid);
        if (CallerTransaction.isOpen()) {
            TransactionSynchronizationManager.registerSynchronization(mark);
        }
        return mark;
    }

    /** Notes that a run has an unknown outcome. Returns false if no {@code runOnce} will wait for it. */
    static boolean noteUnknown(String gid) {
        if (CallerTransaction.isOpen()) {
            for (TransactionSynchronization each : TransactionSynchronizationManager.getSynchronizations()) {
                if (each instanceof AwaitedOutcome mark && mark.open && mark.gid.equals(gid)) {
                    mark.wasUnknown = true;
                    return true;
                }
            }
        }
        return false;
    }

    boolean wasUnknown() {
        return wasUnknown;
    }

    @Override
    public void close() {
        open = false;
    }
}
