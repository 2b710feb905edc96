package io.coordkit.moving;

import io.coordkit.lock.Hold;
import java.util.Arrays;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** What one thread of a {@link LockSequence} has done so far, by side of the lock. A mutex has only the write side. */
final class Caller {
    static final int WRITE = 0;
    static final int READ = 1;

    private final int[] held = new int[2];
    /** The entries that were lost, and are not unlocked yet. */
    private final int[] lost = new int[2];
    /** Those of the lost entries of whose loss no call has told the thread. */
    private final int[] untold = new int[2];

    private boolean readsAsWriter;
    private @Nullable Hold hold;

    void locked(int side, Hold acquired) {
        readsAsWriter |= side == READ && held[WRITE] > 0;
        held[side]++;
        hold = acquired;
        Arrays.fill(untold, 0);
    }

    void unlocked(int side) {
        if (held[side] > 0) {
            held[side]--;
        } else {
            lost[side]--;
            untold[side] = Math.max(0, untold[side] - 1);
        }
        readsAsWriter &= holdsAny();
    }

    void lose() {
        if (holdsAny()) {
            for (int side = WRITE; side <= READ; side++) {
                lost[side] += held[side];
                untold[side] = held[side];
                held[side] = 0;
            }
        }
        readsAsWriter = false;
    }

    /** Notes an answer which says that the thread does not hold this side. */
    void told(int side) {
        if (untold[side] > 0) {
            Arrays.fill(untold, 0);
        }
    }

    boolean holds(int side) {
        return held[side] > 0;
    }

    boolean holdsAny() {
        return holds(WRITE) || holds(READ);
    }

    boolean hasLost(int side) {
        return !holdsAny() && lost[side] > 0;
    }

    boolean hasUntoldLoss() {
        return untold[WRITE] + untold[READ] > 0;
    }

    /** Whether the thread has taken the read lock under its write lock, and still has one of them. */
    boolean readsAsWriter() {
        return readsAsWriter;
    }

    /** Returns Coordkit's hold of the last lock call. */
    Hold hold() {
        return Objects.requireNonNull(hold);
    }
}
