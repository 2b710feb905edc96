package io.coordkit.lock.internal.engine;

import io.coordkit.lock.Hold;
import io.coordkit.lock.Mutex;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.Lock;

/**
 * Makes a {@link Mutex} usable as a {@link Lock} of the JDK. The lock belongs to a thread, which can lock it again
 * without a call to the store. The client keeps a register of all owners, so all instances for one name in one client
 * are the same lock.
 */
final class JdkLock implements Lock {
    private final Mutex mutex;
    private final LockId id;
    private final Map<Owner, Owned> register;

    /** A thread that owns a lock. */
    record Owner(LockId id, Thread thread) {}

    /** The hold of one thread, and how many times the thread has locked it. Only that thread uses this object. */
    static final class Owned {
        private final Hold hold;
        private int entries = 1;

        Owned(Hold hold) {
            this.hold = hold;
        }
    }

    /** One attempt to get a hold, which an interrupt can end. */
    @FunctionalInterface
    private interface Attempt {
        Optional<Hold> make() throws InterruptedException;
    }

    JdkLock(Mutex mutex, LockId id, Map<Owner, Owned> register) {
        this.mutex = mutex;
        this.id = new LockId(id.name(), id.kind(), null); // with and without a lease, it is the same lock
        this.register = register;
    }

    @Override
    public void lock() {
        if (!reenter()) {
            own(uninterruptibly(() -> Optional.of(mutex.acquire(LockArguments.MAX_WAIT))));
        }
    }

    @Override
    public void lockInterruptibly() throws InterruptedException {
        ClientMutex.endIfInterrupted();
        if (!reenter()) {
            own(Optional.of(mutex.acquire(LockArguments.MAX_WAIT)));
        }
    }

    @Override
    public boolean tryLock() {
        return reenter() || own(uninterruptibly(mutex::tryAcquire));
    }

    @Override
    public boolean tryLock(long time, TimeUnit unit) throws InterruptedException {
        ClientMutex.endIfInterrupted();
        if (reenter()) {
            return true;
        }
        if (time <= 0) {
            return own(mutex.tryAcquire());
        }
        boolean unlimited = time > unit.convert(LockArguments.MAX_WAIT); // Long.MAX_VALUE usually means "no limit"
        return own(mutex.tryAcquire(unlimited ? LockArguments.MAX_WAIT : Duration.of(time, unit.toChronoUnit())));
    }

    @Override
    public void unlock() {
        Owner me = me();
        Owned owned = register.get(me);
        if (owned == null) {
            throw new IllegalMonitorStateException(
                    "Lock '" + LockArguments.printable(mutex.name()) + "' is not held by " + me.thread());
        }
        owned.entries--;
        if (owned.entries == 0) {
            register.remove(me);
            try (Hold last = owned.hold) {
                last.check(); // reports a loss, because the caller has relied on the lock until now
            }
        }
    }

    /** Not supported, because conditions would have to work across processes. */
    @Override
    public Condition newCondition() {
        throw new UnsupportedOperationException("A distributed lock has no conditions");
    }

    private boolean reenter() {
        Owned owned = register.get(me());
        if (owned == null) {
            return false;
        }
        owned.hold.check();
        owned.entries++;
        return true;
    }

    private boolean own(Optional<Hold> hold) {
        hold.ifPresent(given -> register.put(me(), new Owned(given)));
        return hold.isPresent();
    }

    private static Optional<Hold> uninterruptibly(Attempt attempt) {
        boolean interrupted = false;
        try {
            while (true) {
                try {
                    return attempt.make();
                } catch (InterruptedException e) {
                    interrupted = true;
                }
            }
        } finally {
            if (interrupted) {
                Thread.currentThread().interrupt();
            }
        }
    }

    private Owner me() {
        return new Owner(id, Thread.currentThread());
    }
}
