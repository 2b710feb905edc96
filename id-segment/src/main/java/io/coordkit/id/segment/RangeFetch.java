package io.coordkit.id.segment;

import io.coordkit.id.IdRange;
import io.coordkit.id.IdUnavailableException;
import io.coordkit.id.RangeAllocator;
import io.coordkit.id.RangeGuarantee;
import io.coordkit.id.internal.RangeCounter;
import io.coordkit.observe.CoordEvent;
import io.coordkit.observe.CoordObserver;
import java.time.Duration;
import java.util.List;
import java.util.function.LongSupplier;

/**
 * Fetches ranges of ids from the allocator. If the allocator guarantees ascending ranges, this class rejects a range
 * that does not lie above the previous one. Not thread-safe.
 */
final class RangeFetch {
    private final String tag;
    private final RangeAllocator allocator;
    private final CoordObserver observer;
    private final LongSupplier ticker;
    private final boolean ascending;
    private long end = 1;

    RangeFetch(String tag, RangeAllocator allocator, CoordObserver observer, LongSupplier ticker) {
        this.tag = tag;
        this.allocator = allocator;
        this.observer = observer;
        this.ticker = ticker;
        this.ascending = allocator.guarantees().contains(RangeGuarantee.ASCENDING);
    }

    /**
     * Fetches the next range.
     *
     * @param wanted the number of ids to request
     * @throws IdUnavailableException if the allocator returned no range, or a range that should ascend but does not
     */
    Segment next(long wanted) {
        long began = ticker.getAsLong();
        IdRange range = allocator.allocate(tag, wanted);
        if (ascending && range.from() < end) {
            throw new IdUnavailableException(
                    tag,
                    "the allocator returned " + range + " although ids up to " + (end - 1)
                            + " were already allocated. This range is not used. If the store has lost data, stop all"
                            + " generators, and set its counter above every id ever issued",
                    null);
        }
        end = range.to();
        observer.on(new CoordEvent.IdRangeAllocated(
                tag, range.from(), range.to(), Duration.ofNanos(ticker.getAsLong() - began)));
        return Segment.of(range);
    }

    /** Returns the unused end of a range to the store. The result says whether the store accepted it. */
    boolean giveBack(IdRange tail) {
        return allocator.giveBack(tag, tail);
    }

    /** Reads the store without allocating a range. Any thread may call this. */
    List<RangeCounter> counters() {
        return RangeCounter.of(allocator, tag);
    }
}
