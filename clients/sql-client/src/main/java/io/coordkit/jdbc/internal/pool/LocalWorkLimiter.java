package io.coordkit.jdbc.internal.pool;

import io.coordkit.txn.TxnException;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.IntSupplier;
import java.util.function.Supplier;

/**
 * Limits how many threads run local work that may need a second connection, for example to load a lazy relation of the
 * request's entity. If each held one connection of the pool and waited for another, they would deadlock. Thread-safe.
 */
public final class LocalWorkLimiter {
    private final IntSupplier limit;
    private final ReentrantLock lock = new ReentrantLock(true);
    private final Condition freed = lock.newCondition();

    /** Guarded by the lock. */
    private int running;

    LocalWorkLimiter(IntSupplier limit) {
        this.limit = limit;
    }

    /** Runs the call in its turn. {@code beforeWait} must return the connections that the caller holds. */
    public <T> T run(Runnable beforeWait, Supplier<T> call) {
        if (!enter(false)) {
            beforeWait.run();
            enter(true);
        }
        try {
            return call.get();
        } finally {
            leave();
        }
    }

    private boolean enter(boolean waits) {
        lock.lock();
        try {
            while (running >= limit.getAsInt()) {
                if (!waits) {
                    return false;
                }
                freed.await();
            }
            running++;
            return true;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new TxnException(
                    "Own writes have not begun, because those of other requests use the pool. Look for a locked row, or enlarge the pool",
                    e);
        } finally {
            lock.unlock();
        }
    }

    private void leave() {
        lock.lock();
        try {
            running--;
            freed.signal();
        } finally {
            lock.unlock();
        }
    }
}
