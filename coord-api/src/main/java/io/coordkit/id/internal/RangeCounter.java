package io.coordkit.id.internal;

import io.coordkit.id.RangeAllocator;
import java.util.List;

/**
 * How far a store has allocated the IDs of one tag.
 *
 * @param store where the counter is, such as the name of a table
 * @param next the first ID of the next range
 * @param left how many IDs the store can still allocate
 * @param step the usual number of IDs in a range
 * @param problem why the store can allocate no range; empty if it can. Only then are the numbers known
 */
public record RangeCounter(String store, long next, long left, long step, String problem) {
    public RangeCounter(String store, long next, long left, long step) {
        this(store, next, left, step, "");
    }

    /** Returns the counter of a store that can allocate no range. */
    public static RangeCounter failed(String store, RuntimeException failure) {
        return new RangeCounter(store, 0, 0, 0, String.valueOf(failure.getMessage()));
    }

    /** Returns the counters of a tag; none for an allocator of another library. */
    public static List<RangeCounter> of(RangeAllocator allocator, String tag) {
        return allocator instanceof CounterSource source ? source.counters(tag) : List.of();
    }

    /** Returns this counter under another name. */
    public RangeCounter in(String otherStore) {
        return new RangeCounter(otherStore, next, left, step, problem);
    }
}
