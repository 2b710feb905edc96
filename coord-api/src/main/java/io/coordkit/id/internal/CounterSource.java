package io.coordkit.id.internal;

import java.util.List;

/**
 * An allocator that can read its counters without allocating a range.
 *
 * <p>Do not nest this interface in a record. Public classes implement it, and the javadoc of JDK 17 then crashes.
 */
public interface CounterSource {

    /** Returns one counter for each store that has allocated a range of the tag. */
    List<RangeCounter> counters(String tag);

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
