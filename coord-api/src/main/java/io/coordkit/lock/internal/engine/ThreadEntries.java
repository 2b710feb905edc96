package io.coordkit.lock.internal.engine;

import io.coordkit.lock.Hold;
import io.coordkit.lock.LockLostException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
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
    private final LockHold hold;
    private long reads;
    private long writes;
    /** When the lease of a read lock that was entered under the write lock ends. Null if it has none. */
    private @Nullable Long readLeaseEnd;

    /** How many of the entries each multi-lock has made, by its names. */
    private final Map<List<String>, Integer> multiLocks = new HashMap<>();

    private @Nullable ThreadEntries lostBefore;
    private volatile boolean lossShown;

    /** @param lost the entries that the thread has not unlocked, or null */
    ThreadEntries(LockId id, LockHold hold, @Nullable ThreadEntries lost) {
        this.hold = hold;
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

    void reenter(LockId id) {
        if (id.kind() == LockId.Kind.READ && reads == 0) {
            FixedLease lease = id.lease();
            readLeaseEnd = lease == null ? null : hold.endOf(lease);
        }
        add(id.kind(), 1);
    }

    /** Leaves one side once. After a downgrade, the hold lasts as long as the longer of both sides has asked for. */
    void leave(LockId.Kind side) {
        add(side, -1);
        if (side == LockId.Kind.WRITE && writes == 0 && reads > 0) {
            hold.keepUntil(readLeaseEnd);
        }
    }

    private void add(LockId.Kind side, int change) {
        if (side == LockId.Kind.READ) {
            reads += change;
        } else {
            writes += change;
        }
    }

    /** See {@link MultiEntries}. The thread may have left some of these entries through the single lock. */
    int countThrough(List<String> multiLock) {
        return (int) Math.min(multiLocks.getOrDefault(multiLock, 0), writes);
    }

    void addThrough(List<String> multiLock, int change) {
        int count = countThrough(multiLock) + change;
        if (count > 0) {
            multiLocks.put(multiLock, count);
        } else {
            multiLocks.remove(multiLock);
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
        return !hold.hasLease() && hold.isHeld();
    }

    boolean hasLostItsLease() {
        return hold.hasLease() && isLost();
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
        return lossShown || (hold.hasLease() && !hold.isHeld());
    }
}
