package io.coordkit.lock.internal.engine;

import io.coordkit.lock.FencedLock;
import io.coordkit.lock.Hold;
import io.coordkit.lock.LockLostException;
import io.coordkit.lock.MultiLock;
import io.coordkit.lock.internal.AwaitedRelease;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.Lock;

/**
 * The lock of {@link MultiLock#asReentrantLock()}. It has no state of its own: it enters and leaves the single locks,
 * and so shares their re-entry. Thread-safe.
 */
public final class JdkMultiLock implements Lock {
    private final List<FencedLock> locks;

    /** Enters one of the locks. Returns false if it is busy. */
    @FunctionalInterface
    private interface Entry<E extends Exception> {
        boolean enter(FencedLock lock) throws E;
    }

    /** @param locks in the order in which they are acquired */
    public JdkMultiLock(List<FencedLock> locks) {
        this.locks = locks;
    }

    @Override
    @SuppressWarnings("LockNotBeforeTry") // enterAll unlocks after a failure
    public void lock() {
        boolean entered;
        do { // repeated if one lock was lost during the wait for another
            entered = enterAll(lock -> {
                lock.lock();
                return true;
            });
        } while (!entered);
    }

    @Override
    public void lockInterruptibly() throws InterruptedException {
        boolean entered;
        do {
            entered = enterAll(lock -> {
                lock.lockInterruptibly();
                return true;
            });
        } while (!entered);
    }

    @Override
    public boolean tryLock() {
        return enterAll(FencedLock::tryLock);
    }

    @Override
    public boolean tryLock(long time, TimeUnit unit) throws InterruptedException {
        long nanos = Math.max(0, Math.min(unit.toNanos(time), LockArguments.MAX_WAIT.toNanos()));
        CombinedWait wait = new CombinedWait(Duration.ofNanos(nanos));
        boolean entered;
        do {
            entered = enterAll(lock -> lock.tryLock(nanos == 0 ? 0 : wait.left().toNanos(), TimeUnit.NANOSECONDS));
        } while (!entered && !wait.isOver());
        return entered;
    }

    /** Enters all locks, or leaves the thread with the entries that it had before. */
    private <E extends Exception> boolean enterAll(Entry<E> entry) throws E {
        int entered = 0;
        boolean complete = false;
        try {
            while (entered < locks.size() && entry.enter(locks.get(entered))) {
                entered++;
            }
            complete = entered == locks.size()
                    && locks.stream().allMatch(lock -> lock.hold().isHeld());
            return complete;
        } finally {
            if (!complete) {
                var unused = leave(locks.subList(0, entered)); // nobody has relied on these entries
            }
        }
    }

    @Override
    public void unlock() {
        List<LockLostException> losses = leave(locks);
        if (!losses.isEmpty()) {
            LockLostException first = losses.get(0);
            losses.stream().skip(1).forEach(first::addSuppressed);
            throw first;
        }
    }

    /**
     * Unlocks each lock once, and returns the losses that they report. A further hold of each lock outlasts its unlock,
     * so that the releases run together, and the thread waits for the store only once.
     *
     * @throws IllegalMonitorStateException if the thread lacks one of the locks; none is unlocked then
     */
    private static List<LockLostException> leave(List<FencedLock> entered) {
        List<Hold> holds = entered.stream().map(FencedLock::hold).toList();
        List<Hold> kept = new ArrayList<>();
        List<LockLostException> losses = new ArrayList<>();
        try {
            for (int i = 0; i < holds.size(); i++) {
                keep(holds.get(i), kept);
                try {
                    entered.get(i).unlock();
                } catch (LockLostException lost) {
                    losses.add(lost);
                }
            }
        } finally {
            AwaitedRelease.releaseAll(kept);
        }
        return losses;
    }

    private static void keep(Hold hold, List<Hold> kept) {
        try {
            kept.add(hold.reenter());
        } catch (LockLostException lost) {
            // The last unlock of this lock reports the loss.
        }
    }

    /** Not supported, because conditions would have to work across processes. */
    @Override
    public Condition newCondition() {
        throw new UnsupportedOperationException("A distributed lock has no conditions");
    }

    @Override
    public String toString() {
        return "MultiLock" + locks;
    }
}
