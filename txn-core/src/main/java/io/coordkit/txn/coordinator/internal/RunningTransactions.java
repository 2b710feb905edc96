package io.coordkit.txn.coordinator.internal;

import java.time.Duration;
import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;

/**
 * The runs of transactions that have begun and have no outcome yet. After {@link #close}, new runs are rejected.
 * Thread-safe.
 */
final class RunningTransactions {
    private final ReentrantLock lock = new ReentrantLock();
    private final Condition left = lock.newCondition();
    private final Set<TransactionRun> running = new HashSet<>();
    private boolean closed;

    /** @throws IllegalStateException if the coordinator is closed */
    void enter(TransactionRun run) {
        lock.lock();
        try {
            if (closed) {
                throw new IllegalStateException("The coordinator is closed");
            }
            running.add(run);
        } finally {
            lock.unlock();
        }
    }

    void leave(TransactionRun run) {
        lock.lock();
        try {
            running.remove(run);
            left.signalAll();
        } finally {
            lock.unlock();
        }
    }

    /**
     * Rejects new calls, aborts the transactions of the running ones, and waits until these calls have ended.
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
            running.forEach(run -> run.coordinatorCloses(reason));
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
