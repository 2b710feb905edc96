package io.coordkit.id;

import java.time.Duration;

/**
 * Leases worker IDs to generators. A worker ID is a part of each ID, and only one generator at a time has it.
 * Each lease includes the times that the generator may put into IDs. {@link WorkerLeases} creates the available
 * sources.
 *
 * <p>Thread-safe. Calls block for a few round trips to the store.
 */
public interface WorkerLeaseSource extends AutoCloseable {

    /** Returns what the leases of this source guarantee. */
    WorkerGuarantees guarantees();

    /**
     * Leases a free worker ID, preferably one that can be used at once.
     *
     * @param tag the tag of the IDs; each tag has its own set of worker IDs
     * @param workers how many worker IDs exist, at least 1
     * @param window how far ahead of the store's clock a generator reserves times, from 100 ms to 1 h. If a generator
     *     dies, its worker ID stays taken for up to this time. All generators of a tag must use the same window
     * @throws IllegalArgumentException if the tag, the number of workers or the window is out of range
     * @throws IdUnavailableException if all worker IDs are taken, the store did not answer, or this source is closed
     */
    WorkerLease acquire(String tag, int workers, Duration window);

    /**
     * Closes everything that the source opened itself. Release its leases first, because later they can be neither
     * renewed nor released. Idempotent.
     */
    @Override
    void close();
}
