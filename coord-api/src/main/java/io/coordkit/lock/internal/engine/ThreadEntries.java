package io.coordkit.lock.internal.engine;

import io.coordkit.lock.Hold;
import io.coordkit.lock.LockLostException;
import org.jspecify.annotations.Nullable;

/**
 * The hold of one thread in a {@link JdkLock}, and how many times the thread has entered it. Both sides of a read-write
 * lock share one hold. Only that thread uses this object, except for {@link #mayBeAbandoned} and
 * {@link #isHeldWithoutLease}.
 *
 * <p>A thread can get a lock anew without having unlocked its lost hold. The lost entries then wait behind the new
 * ones, because outer code may still unlock them, and must learn of the loss.
 */
final class ThreadEntries {
    private final Hold hold;
    private final boolean leased;
    private long reads;
    private long writes;
    private @Nullable ThreadEntries lostBefore;
    private volatile boolean lossShown;

    /** @param lost the entries that the thread has not unlocked, or null */
    ThreadEntries(LockId id, Hold hold, @Nullable ThreadEntries lost) {
        this.hold = hold;
        this.leased = id.lease() != null;
        this.lostBefore = lost;
        add(id.kind(), 1);
        if (lost != null) {
            lost.replace();
        }
    }

    /** Keeps only the counts of still earlier entries, so that a thread that never unlocks builds no chain. */
    private void replace() {
        lossShown = true;
        if (lostBefore != null) {
            reads += lostBefore.reads;
            writes += lostBefore.writes;
            lostBefore = null;
        }
    }

    Hold hold() {
        return hold;
    }

    /** A mutex counts as the write side. */
    long count(LockId.Kind side) {
        return side == LockId.Kind.READ ? reads : writes;
    }

    void add(LockId.Kind side, int change) {
        if (side == LockId.Kind.READ) {
            reads += change;
        } else {
            writes += change;
        }
    }

    boolean isEmpty() {
        return reads + writes == 0;
    }

    @Nullable
    ThreadEntries lostBefore() {
        return lostBefore;
    }

    /** Unlike {@link Hold#isHeld}, the check makes a passed deadline final, and begins the release in the store. */
    boolean isLost() {
        try {
            hold.check();
            return false;
        } catch (LockLostException lost) {
            return true;
        }
    }

    /** Returns whether the watchdog keeps this lock until it is unlocked. */
    boolean isHeldWithoutLease() {
        return !leased && hold.isHeld();
    }

    boolean hasLostItsLease() {
        return leased && isLost();
    }

    /** Notes that the thread has learned of the loss, and so no longer relies on this hold. */
    void lossShown() {
        lossShown = true;
    }

    /** Returns whether the thread has learned of the loss, or has got the lock anew since. */
    boolean isLossShown() {
        return lossShown;
    }

    /** Returns whether correct code may never unlock these entries. */
    boolean mayBeAbandoned() {
        return lossShown || (leased && !hold.isHeld());
    }
}
