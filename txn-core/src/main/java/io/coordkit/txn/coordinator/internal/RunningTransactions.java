package io.coordkit.txn.coordinator.internal;

import io.coordkit.txn.AbortCause;
import io.coordkit.txn.AbortCode;
import java.time.Duration;
import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;

/**
 * The runs of transactions that have begun and have no outcome yet. After {@link #close}, new runs are refused.
 * Thread-safe.
 */
final class RunningTransactions {
    private final ReentrantLock lock = new ReentrantLock();
    private final Condition left = lock.newCondition();
    private final Set<FirstPhase> running = new HashSet<>();
    private boolean closed;

    /** @throws IllegalStateException if the coordinator is closed */
    void enter(FirstPhase phase) {
        lock.lock();
        try {
            if (closed) {
                throw new IllegalStateException("The coordinator is closed");
            }
            running.add(phase);
        } finally {
            lock.unlock();
        }
    }

    void leave(FirstPhase phase) {
        lock.lock();
        try {
            running.remove(phase);
            left.signalAll();
        } finally {
            lock.unlock();
        }
    }

    /**
     * Refuses new calls, aborts the transactions of the running ones, and waits until these calls have ended.
     *
     * @param timeout the longest wait
     * @return false if this was closed before
     */
    boolean close(String reason, Duration timeout) {
        lock.lock();
        try {
            if (closed) {
                return false;
            }
            closed = true;
            running.forEach(phase -> phase.abort(AbortCause.of(AbortCode.SHUT_DOWN), reason));
            long nanos = timeout.toNanos();
            while (!running.isEmpty() && nanos > 0) {
                nanos = left.awaitNanos(nanos);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } finally {
            lock.unlock();
        }
        return true;
    }
}
