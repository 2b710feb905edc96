package io.coordkit.id;

import java.time.Instant;
import java.time.InstantSource;
import java.util.Optional;

/**
 * The right of one generator to use a worker ID in its IDs, together with a range of times. A worker ID
 * distinguishes generators that issue IDs at the same time.
 *
 * <p>Thread-safe, but only one thread may renew the lease. Calls block for a few round trips to the store.
 */
public interface WorkerLease {

    /** Returns the worker ID, 0 or greater. */
    int worker();

    /** Returns the times that the generator may put into IDs, according to the latest answer from the store. */
    WorkerWindow window();

    /**
     * Returns the clock from which the generator takes the times for its IDs. Empty if the worker ID is leased from
     * a store, because the times then come from that store. Generators in one process share one sequence of IDs if they
     * have the same tag, worker ID and clock.
     */
    default Optional<InstantSource> clock() {
        return Optional.empty();
    }

    /**
     * Extends the window as far as the store's clock allows, and returns the new window. After a success, only the
     * times in the new window may be used. If the call fails, times that were reserved earlier stay reserved.
     *
     * @throws WorkerLeaseLostException if another generator has taken the worker ID
     * @throws IdUnavailableException if the store did not answer; the store may have extended the window nevertheless
     */
    WorkerWindow renew();

    /**
     * Releases the worker ID, so that its next owner can start right after {@code lastUsed} instead of after the
     * whole window. The generator must not issue IDs after this call. If the store does not answer, the worker ID
     * becomes free when the lease expires. Repeated calls, and calls on a lost lease, do nothing.
     *
     * @param lastUsed the latest time in any issued ID; if no ID was issued, any time before the start of the window
     */
    void release(Instant lastUsed);
}
