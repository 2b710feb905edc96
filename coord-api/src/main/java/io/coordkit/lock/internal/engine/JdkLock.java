package io.coordkit.lock.internal.engine;

import io.coordkit.lock.FencedLock;
import io.coordkit.lock.Hold;
import io.coordkit.lock.internal.AwaitedRelease;
import io.coordkit.lock.internal.engine.ThreadLocks.Owner;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Condition;
import org.jspecify.annotations.Nullable;

/**
 * The standard {@link FencedLock}. Its state is in the client's {@link ThreadLocks}, so all instances for one name in
 * one client are the same lock.
 */
final class JdkLock implements FencedLock {
    private final ClientMutex mutex;
    private final LockId id;
    private final ThreadLocks register;

    /** One attempt to get a hold from the store. */
    @FunctionalInterface
    private interface Attempt<E extends Exception> {
        Optional<Hold> make() throws E;
    }

    JdkLock(ClientMutex mutex, LockId id, ThreadLocks register) {
        this.mutex = mutex;
        this.id = id;
        this.register = register;
    }

    @Override
    public void lock() {
        enter(() -> Interrupts.deferred(this::acquire));
    }

    @Override
    public void lockInterruptibly() throws InterruptedException {
        ClientMutex.endIfInterrupted();
        enter(this::acquire);
    }

    private Optional<Hold> acquire() throws InterruptedException {
        return Optional.of(
                mutex.acquire(mutex.keptByThisThread().isPresent() ? KeptLocks.LONGEST_WAIT : LockArguments.MAX_WAIT));
    }

    @Override
    public boolean tryLock() {
        return tryEnter(() -> Interrupts.deferred(mutex::tryAcquire));
    }

    @Override
    public boolean tryLock(long time, TimeUnit unit) throws InterruptedException {
        ClientMutex.endIfInterrupted();
        long nanos = Math.min(unit.toNanos(time), LockArguments.MAX_WAIT.toNanos()); // Long.MAX_VALUE means "no limit"
        return tryEnter(() -> nanos <= 0 ? mutex.tryAcquire() : mutex.tryAcquireWithAnswer(Duration.ofNanos(nanos)));
    }

    private <E extends Exception> void enter(Attempt<E> attempt) throws E {
        ThreadEntries entries = register.get(me());
        if (entries == null || entries.isLossShown()) {
            own(attempt.make());
        } else if (!reenter(entries)) {
            throw new IllegalMonitorStateException("Lock '" + id.label() + "': " + Thread.currentThread()
                    + " has the read lock, and would wait for itself. Unlock the read lock first");
        }
    }

    private <E extends Exception> boolean tryEnter(Attempt<E> attempt) throws E {
        ThreadEntries entries = register.get(me());
        if (entries == null || entries.isLossShown() || entries.hasLostItsLease()) {
            return own(attempt.make());
        }
        return reenter(entries);
    }

    /** Returns false if a reader wants to write. */
    private boolean reenter(ThreadEntries entries) {
        if (id.kind() == LockId.Kind.WRITE && entries.count(LockId.Kind.WRITE) == 0) {
            return false;
        }
        entries.hold().check();
        entries.reenter(id);
        return true;
    }

    private boolean own(Optional<Hold> acquired) {
        acquired.ifPresent(hold -> {
            Owner me = me();
            LockHold own = (LockHold) hold;
            own.bindToThread();
            register.put(me, new ThreadEntries(id, own, register.get(me)));
            if (id.lease() != null) {
                hold.onLost(() -> register.mayForget(me));
            }
        });
        return acquired.isPresent();
    }

    @Override
    public void unlock() {
        ThreadEntries entries = requireEntered();
        entries.leave(id.kind());
        if (entries.isEmpty()) {
            register.remove(me(), entries);
            try {
                entries.hold().check(); // reports a loss, because the caller has relied on the lock until now
            } finally {
                AwaitedRelease.release(entries.hold());
            }
        } else if (entries.isLossShown()) { // the other entries may be abandoned, so this may be the last unlock
            entries.hold().check();
        }
    }

    @Override
    public Hold hold() {
        return new UnclosableHold(requireEntered().hold());
    }

    @Override
    public int getHoldCount() {
        ThreadEntries entries = entered();
        if (entries == null) {
            return 0;
        }
        if (entries.isLost()) {
            showLoss(entries);
            return 0;
        }
        return (int) Math.min(entries.count(id.kind()), Integer.MAX_VALUE);
    }

    @Override
    public boolean isLocked() {
        ThreadEntries entries = entered();
        if (entries != null && entries.hold().isHeld()) {
            return true; // the store does not know a reader that has entered under its own write lock
        }
        boolean locked = false;
        try {
            locked = mutex.isLockedInStore();
            return locked;
        } finally {
            if (!locked && entries != null && entries.isLost()) { // a guard that begins with this call skips the unlock
                showLoss(entries);
            }
        }
    }

    private void showLoss(ThreadEntries entries) {
        entries.lossShown();
        register.mayForget(me());
    }

    /** Not supported, because conditions would have to work across processes. */
    @Override
    public Condition newCondition() {
        throw new UnsupportedOperationException("A distributed lock has no conditions");
    }

    /** Returns the current thread's entries, held or lost, or null if it has not entered this side. */
    @Nullable
    ThreadEntries entered() {
        ThreadEntries entries = register.get(me());
        return entries == null || entries.count(id.kind()) == 0 ? null : entries;
    }

    private ThreadEntries requireEntered() {
        ThreadEntries entries = entered();
        if (entries == null) {
            throw new IllegalMonitorStateException(
                    "Lock '" + id.label() + "' is not held by " + Thread.currentThread());
        }
        return entries;
    }

    private Owner me() {
        return new Owner(id.lock(), Thread.currentThread());
    }

    @Override
    public String toString() {
        return "FencedLock[" + id.label() + "]";
    }
}
