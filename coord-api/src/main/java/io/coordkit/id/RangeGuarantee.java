package io.coordkit.id;

/** A guarantee that a {@link RangeAllocator} may give. */
public enum RangeGuarantee {
    /** The IDs of a new range are greater than all IDs of the tag that the store had allocated before the request. */
    ASCENDING,
    /** A range contains at least as many IDs as requested. */
    SIZED,
    /** The unused end of the newest range can be returned to the store, which then allocates these IDs again. */
    TAKES_BACK
}
