package io.coordkit.testkit.lock;

import io.coordkit.lock.FencedLock;
import io.coordkit.lock.Hold;
import io.coordkit.lock.Mutex;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Condition;

/** Wraps the lock of a correct mutex, and breaks the rules about locks that belong to a thread. */
final class BrokenLock implements FencedLock {
    private final Mutex mutex;
    private final FencedLock lock;
    private final LockFault fault;

    BrokenLock(Mutex mutex, LockFault fault) {
        this.mutex = mutex;
        this.lock = mutex.asReentrantLock();
        this.fault = fault;
    }

    @Override
    public Hold hold() {
        return fault == LockFault.L76_THE_HOLD_OUTLASTS_THE_UNLOCK ? lock.hold().reenter() : lock.hold();
    }

    @Override
    public int getHoldCount() {
        return fault == LockFault.L82_THE_COUNT_STOPS_AT_ONE ? Math.min(1, lock.getHoldCount()) : lock.getHoldCount();
    }

    @Override
    public boolean isLocked() {
        return lock.isLocked();
    }

    @Override
    public void lock() {
        if (fault == LockFault.L78_LOCK_HIDES_THE_END_OF_A_LEASE) {
            var _ = lock.isHeldByCurrentThread(); // takes the news of the loss away from the caller
        }
        lock.lock();
    }

    @Override
    public void lockInterruptibly() throws InterruptedException {
        if (fault == LockFault.L61_AS_LOCK_IGNORES_INTERRUPTS) {
            lock.lock();
        } else {
            lock.lockInterruptibly();
        }
    }

    @Override
    public boolean tryLock() {
        return lock.tryLock();
    }

    @Override
    public boolean tryLock(long time, TimeUnit unit) throws InterruptedException {
        if (fault == LockFault.L81_THE_STORE_GETS_ONLY_THE_WAIT && unit.toMillis(time) == 1) {
            mutex.tryAcquire(Duration.ofMillis(1)).ifPresent(Hold::close);
        }
        return lock.tryLock(time, unit);
    }

    @Override
    public void unlock() {
        if (fault == LockFault.L79_UNLOCK_DOES_NOT_WAIT && lock.hold().isHeld()) {
            Hold last = lock.hold().reenter();
            lock.unlock();
            last.close();
        } else if (fault != LockFault.L21_ANYBODY_MAY_UNLOCK || lock.isHeldByCurrentThread()) {
            lock.unlock();
        }
    }

    @Override
    public Condition newCondition() {
        return lock.newCondition();
    }
}
