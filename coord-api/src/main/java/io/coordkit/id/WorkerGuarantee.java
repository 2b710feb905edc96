package io.coordkit.id;

/**
 * A guarantee that a {@link WorkerLeaseSource} may give for its worker IDs. A worker ID is a part of each
 * snowflake ID, and distinguishes the generators that run at the same time.
 */
public enum WorkerGuarantee {
    /** The store never records two generators as owners of one worker ID at the same time. */
    EXCLUSIVE,
    /**
     * No ID is repeated if a generator is paused, another one takes its worker ID, and the first one then
     * continues.
     */
    ZOMBIE_SAFE,
    /** A restarted generator does not repeat IDs that it issued before the restart, even if a wall clock is wrong. */
    RESTART_SAFE,
    /**
     * Leases and their time windows depend only on the store's clock, and not on the clocks of the generators'
     * machines.
     */
    STORE_CLOCK,
    /** The other guarantees also hold if the store restarts without its data or with older data. */
    SURVIVES_DATA_LOSS
}
