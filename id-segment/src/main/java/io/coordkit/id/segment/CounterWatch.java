package io.coordkit.id.segment;

import io.coordkit.id.IdRange;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Follows one ascending counter of a store, and decides which of its ranges a generator may use. Not thread-safe.
 *
 * <p>If the counter goes back, the store has lost writes. Other processes may then hold lost ranges above this
 * generator's own, so it skips a margin beyond its own end: ten times the loss, and at least 100 ranges.
 *
 * <p>A test that resets its table looks the same, and must not exhaust the IDs. So a loss counts at most as many IDs as
 * this generator has fetched for use, which excludes all margins. Together, its margins take at most a tenth of the IDs
 * that were left.
 */
final class CounterWatch {
    private static final int TIMES_THE_LOSS = 10;
    private static final int RANGES = 100;
    private static final int SHARE_OF_REST = 10;

    private final int interleaved;

    /** The end of the latest range, also of a discarded one. */
    private long position = 1;

    private long usedEnd = 1;
    private long fetchedForUse;
    private long margins;

    /** Ranges that begin below this ID are discarded. */
    private long target = 1;

    private int discardedBeyondEnd;

    /** The range that has shown a loss, until its margin is known. */
    private @Nullable IdRange refused;

    /** @param interleaved the number of counters that take turns with their ranges, including this one */
    CounterWatch(int interleaved) {
        this.interleaved = interleaved;
    }

    /** The next range must not begin below this ID. */
    long position() {
        return position;
    }

    /**
     * Notes a range of the counter, and returns whether the generator may use it.
     *
     * @param isJump whether the range was requested only to move the counter
     */
    boolean accepts(IdRange range, boolean isJump) {
        boolean wentBack = range.from() < position;
        position = range.to();
        if (wentBack) {
            refused = refused == null ? range : refused;
            discardedBeyondEnd = 0;
            return false;
        }
        if (isJump || isSkipping(range.from())) {
            discardedBeyondEnd += range.from() < usedEnd ? 0 : 1;
            return false;
        }
        margins -= Math.max(0, target - range.from()); // the part of a margin that was not skipped
        usedEnd = range.to();
        target = usedEnd;
        fetchedForUse += range.size();
        return true;
    }

    /** An allocator that ignores the requested size needs one call for each range, so the number of calls is limited. */
    private boolean isSkipping(long next) {
        return next < usedEnd || (next < target && discardedBeyondEnd < RANGES);
    }

    /** The number of IDs by which the counter must still move. */
    long gap() {
        return isSkipping(position) ? target - position : 0;
    }

    /**
     * Chooses the margin after a loss, and otherwise does nothing. Call this before each request for a range.
     *
     * @param capacity returns the first ID that cannot be issued. If it throws, the next call asks again
     */
    void chooseMargin(LongSupplier capacity) {
        if (refused == null) {
            return;
        }
        long from = Math.max(usedEnd, target);
        long allowed = (capacity.getAsLong() - from + margins) / SHARE_OF_REST - margins;
        long distance = refused.size() * interleaved;
        long loss = Math.min(usedEnd - refused.from(), fetchedForUse);
        long wanted = (long) Math.max((double) TIMES_THE_LOSS * loss, (double) RANGES * distance);
        long added = Math.max(0, Math.min(wanted - (from - usedEnd), allowed / distance * distance));
        margins += added;
        target = from + added;
        refused = null;
    }
}
