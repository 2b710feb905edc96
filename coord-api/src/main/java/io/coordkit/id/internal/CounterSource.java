package io.coordkit.id.internal;

import io.coordkit.id.IdRange;
import java.util.List;
import java.util.Optional;

/** An allocator that can read its counters without allocating a range. */
public interface CounterSource {

    /** Returns one counter for each store that has allocated a range of the tag. */
    List<RangeCounter> counters(String tag);

    /** Whether a range of the tag can still come from a store that has no counter for it. */
    default boolean lacksCounter(String tag) {
        return counters(tag).isEmpty();
    }

    /**
     * Allocates a range, and first raises a counter that is not above {@code last}. Empty if the allocator has no such
     * operation. A range that was reserved earlier can still be lower, so call {@link UsedIds#allocateAbove}.
     *
     * @param limit the first ID that the caller cannot issue. A counter that skips IDs after a failover skips at most a
     *     tenth of those that are left below it
     */
    default Optional<IdRange> allocateAbove(String tag, long wanted, long last, long limit) {
        return Optional.empty();
    }

    /**
     * Returns n if the ranges have one size, and each of n ascending counters allocates every n-th range. Otherwise
     * returns 0.
     */
    default int interleavedCounters() {
        return 0;
    }

    /**
     * Called when a further sequence opens on this allocator. Creates the table again if it is missing, as after a test's
     * reset. A sequence that is already open must never do so, because the table may only have another name for a moment.
     */
    default void prepareFurtherSequence() {}
}
