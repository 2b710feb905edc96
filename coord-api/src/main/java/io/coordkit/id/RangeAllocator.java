package io.coordkit.id;

import java.util.Set;

/**
 * Allocates ranges of IDs from a store, separately for each tag. A tag is the name of a sequence of IDs. Ranges of one
 * tag that are in use never overlap.
 *
 * <p>Thread-safe. Each call may block for one round trip to the store.
 */
public interface RangeAllocator extends AutoCloseable {

    /** Returns what this allocator guarantees in addition to unique IDs. The set never changes. */
    Set<RangeGuarantee> guarantees();

    /**
     * Allocates the next range of a tag, with the size that the store is configured for. See
     * {@link #allocate(String, long)}.
     */
    default IdRange allocate(String tag) {
        return allocate(tag, 0);
    }

    /**
     * Allocates the next range of a tag.
     *
     * @param tag a valid tag, see {@link IdTags}; tags are case-sensitive
     * @param wanted the requested number of IDs, 0 or greater. A {@link RangeGuarantee#SIZED} allocator returns at
     *     least as many. Other allocators return the size that their store is configured for
     * @throws IllegalArgumentException if the tag is malformed or {@code wanted} is negative
     * @throws IdUnavailableException if the store did not answer or the IDs of the tag are used up. If the store
     *     allocated a range but its answer was lost, that range is never allocated again
     */
    IdRange allocate(String tag, long wanted);

    /**
     * Returns the unused end of a range to the store, which then allocates these IDs again. This works only if no later
     * range of the tag was allocated. Whatever the result, the caller must not issue these IDs any more, and must not
     * return them a second time.
     *
     * @param tail the unused IDs: from any ID of an allocated range to the end of that range
     * @return whether the store took the IDs back; always false if the store does not support this
     * @throws IdUnavailableException if the store did not answer; it may have taken the IDs back nevertheless
     */
    boolean giveBack(String tag, IdRange tail);

    /** Closes everything that the allocator opened itself. Idempotent. */
    @Override
    void close();
}
