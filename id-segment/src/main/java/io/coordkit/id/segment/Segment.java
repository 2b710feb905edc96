package io.coordkit.id.segment;

import io.coordkit.id.IdRange;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;

/**
 * A range of IDs that threads use up together. The value of this {@link AtomicLong} is the number of claimed IDs. It
 * never decreases and can exceed the size of the range. Thread-safe.
 *
 * <p>The class extends {@link AtomicLong} because a field of that type would cost one more memory access per ID, about
 * a tenth of the total time.
 */
final class Segment extends AtomicLong {
    private static final long serialVersionUID = 1L;
    // Half of the greatest long. So claims beyond the end of a range do not make the counter overflow.
    private static final long MAX_SIZE = 1L << 62;

    private final long first;
    private final long size;
    /**
     * While the number of claimed IDs is at most this value, no caller needs to check whether enough IDs are left. The
     * value is first half the size of the range, then the whole size. Threads read it without synchronization, because
     * an old value only causes an additional check.
     */
    private long checkedUntil;

    private Segment(long first, long size) {
        this.first = first;
        this.size = size;
        checkedUntil = size / 2;
    }

    /** Returns a segment without IDs. */
    static Segment empty() {
        return new Segment(0, 0);
    }

    static Segment of(IdRange range) {
        return new Segment(range.from(), Math.min(range.size(), MAX_SIZE));
    }

    /**
     * Claims the next {@code count} positions in the range and returns the first one. Positions are counted from 0. A
     * position has an ID only if it is less than {@link #size}.
     */
    long claim(int count) {
        return getAndAdd(count);
    }

    /**
     * Whether a caller that has claimed all positions before {@code end} can skip the check whether enough IDs are
     * left.
     */
    boolean needsNoCheck(long end) {
        return end <= checkedUntil;
    }

    /**
     * Returns true for the first caller after half of the range has been claimed. This caller must check whether more
     * IDs have to be fetched. If several threads call this method at the same time, more than one can get true, which
     * only causes additional checks.
     */
    boolean isFirstPastMiddle() {
        boolean passes = checkedUntil < size;
        checkedUntil = size;
        return passes;
    }

    long id(long offset) {
        return first + offset;
    }

    long size() {
        return size;
    }

    boolean isUsedUp() {
        return get() >= size;
    }

    long used() {
        return Math.min(get(), size);
    }

    /** Claims all remaining IDs and returns them. Empty if there are none. */
    Optional<IdRange> drain() {
        long offset = getAndSet(MAX_SIZE);
        return offset < size ? Optional.of(new IdRange(first + offset, first + size)) : Optional.empty();
    }
}
