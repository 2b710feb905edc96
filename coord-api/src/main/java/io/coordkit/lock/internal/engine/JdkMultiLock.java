package io.coordkit.lock.internal.engine;

import io.coordkit.lock.FencedLock;
import io.coordkit.lock.Hold;
import io.coordkit.lock.LockLostException;
import io.coordkit.lock.LockUnreachableException;
import io.coordkit.lock.MultiLock;
import io.coordkit.lock.ReentrantMultiLock;
import io.coordkit.lock.internal.AwaitedRelease;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Condition;
import org.jspecify.annotations.Nullable;

/**
 * The lock of {@link MultiLock#asReentrantMultiLock()}. It has no state of its own: it enters and leaves the single
 * locks, and so shares their re-entry. Thread-safe.
 */
public final class JdkMultiLock implements ReentrantMultiLock {
    private static final Duration FOR_EVER = Duration.ofNanos(Long.MAX_VALUE / 2);

    private final List<FencedLock> locks;
    private final MultiEntries entries;
    private final @Nullable Duration lease;

    /** Enters one of the locks. Returns false if it is busy. */
    @FunctionalInterface
    private interface Entry<E extends Exception> {
        boolean enter(FencedLock lock, CombinedWait wait) throws E;
    }

    /** Waits for the restart of the leases. */
    @FunctionalInterface
    private interface Awaiting<E extends Exception> {
        void await(Future<Void> restart) throws E;
    }

    /**
     * @param locks in the order in which they are acquired
     * @param lease that of each lock, or null
     */
    public JdkMultiLock(List<FencedLock> locks, List<String> names, @Nullable Duration lease) {
        this.locks = locks;
        this.entries = new MultiEntries(locks, names);
        this.lease = lease;
    }

    @Override
    @SuppressWarnings("LockNotBeforeTry") // enterAll unlocks after a failure
    public void lock() {
        enterWithin(FOR_EVER, JdkMultiLock::awaitUninterruptibly, (lock, wait) -> {
            lock.lock();
            return true;
        });
    }

    @Override
    public void lockInterruptibly() throws InterruptedException {
        enterWithin(FOR_EVER, LockFutures::await, (lock, wait) -> {
            lock.lockInterruptibly();
            return true;
        });
    }

    @Override
    public boolean tryLock() {
        giveUpEndedLease();
        return enterWithin(Duration.ZERO, JdkMultiLock::awaitUninterruptibly, (lock, wait) -> lock.tryLock());
    }

    @Override
    public boolean tryLock(long time, TimeUnit unit) throws InterruptedException {
        long nanos = Math.max(0, Math.min(unit.toNanos(time), LockArguments.MAX_WAIT.toNanos()));
        giveUpEndedLease();
        return enterWithin(
                Duration.ofNanos(nanos),
                LockFutures::await,
                (lock, wait) -> lock.tryLock(nanos == 0 ? 0 : wait.left().toNanos(), TimeUnit.NANOSECONDS));
    }

    private static void awaitUninterruptibly(Future<Void> restart) {
        Interrupts.deferred(() -> LockFutures.await(restart));
    }

    /** The leases end one after the other. A new attempt must not re-enter those that are about to end. */
    private void giveUpEndedLease() {
        if (lease != null) {
            giveUpIfLost();
        }
    }

    private void giveUpIfLost() {
        var _ = leave(entries.takeIfLost());
    }

    @Override
    public boolean isHeldByCurrentThread() {
        boolean held = areAllHeld();
        if (!held) {
            giveUpIfLost();
        }
        return held;
    }

    /** Unlike {@link FencedLock#isHeldByCurrentThread}, this does not count as reporting a loss to outer code. */
    private static boolean isHeld(FencedLock lock) {
        try {
            return lock.hold().isHeld();
        } catch (IllegalMonitorStateException notEntered) {
            return false;
        }
    }

    /** Starts again if one lock was lost during the wait for another. */
    private <E extends Exception> boolean enterWithin(Duration time, Awaiting<E> awaiting, Entry<E> entry) throws E {
        CombinedWait wait = new CombinedWait(time);
        boolean entered;
        do {
            entered = LocksInUse.<Boolean, E>together(() -> enterAll(wait, awaiting, entry), _ -> unlock());
        } while (!entered && !wait.isOver());
        return entered;
    }

    /** Enters all locks, or leaves the thread with the entries that it had before. */
    private <E extends Exception> boolean enterAll(CombinedWait wait, Awaiting<E> awaiting, Entry<E> entry) throws E {
        List<FencedLock> entered = new ArrayList<>();
        boolean complete = false;
        try {
            while (entered.size() < locks.size() && entry.enter(locks.get(entered.size()), wait)) {
                add(locks.get(entered.size()), entered);
            }
            complete = entered.size() == locks.size()
                    && retakeEnded(entered)
                    && areAllHeld()
                    && restartLeases(wait, awaiting)
                    && areAllHeld();
            return complete;
        } finally {
            if (complete) {
                entries.add(1);
                locks.forEach(lock -> MultiEntries.guardsWork(lock, true));
            } else {
                var _ = leave(entered); // nobody has relied on these entries
            }
        }
    }

    private static void add(FencedLock lock, List<FencedLock> entered) {
        entered.add(lock);
        MultiEntries.guardsWork(lock, false);
    }

    /**
     * Takes the locks again whose leases have ended during the wait for a later one. Starting again would lose the turn
     * for that one, and so never end if its queue is longer than the lease. A call without a wait cannot deadlock.
     */
    private boolean retakeEnded(List<FencedLock> entered) {
        for (FencedLock lock : locks) {
            if (lease != null && !isHeld(lock)) {
                entered.remove(lock);
                var _ = leave(List.of(lock));
                if (!lock.tryLock()) {
                    return false;
                }
                add(lock, entered);
            }
        }
        return true;
    }

    private boolean areAllHeld() {
        return locks.stream().allMatch(JdkMultiLock::isHeld);
    }

    /** Returns false if the attempt has failed. */
    private <E extends Exception> boolean restartLeases(CombinedWait wait, Awaiting<E> awaiting) throws E {
        if (lease == null) {
            return true;
        }
        List<Hold> acquired = locks.stream()
                .filter(lock -> lock.getHoldCount() == 1)
                .map(lock -> lock.hold() instanceof UnclosableHold shown ? shown.hold() : lock.hold())
                .toList();
        try {
            awaiting.await(LeaseRestart.send(acquired, lease, wait.left()));
            return true;
        } catch (LockLostException lost) {
            return false;
        } catch (LockUnreachableException e) {
            if (wait.isOver()) {
                throw e;
            }
            return false;
        }
    }

    @Override
    public void unlock() {
        locks.forEach(FencedLock::hold); // throws if the thread lacks one
        entries.add(-1);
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
     */
    private static List<LockLostException> leave(List<FencedLock> entered) {
        List<Hold> kept = new ArrayList<>();
        List<LockLostException> losses = new ArrayList<>();
        try {
            for (FencedLock lock : entered) {
                keep(lock.hold(), kept);
                try {
                    lock.unlock();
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
