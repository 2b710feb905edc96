package io.coordkit.lock.spi;

import io.coordkit.lock.LockGuarantees;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;

/**
 * The operations that a store must provide for locks. {@link io.coordkit.lock.Locks#on} adds everything else, in the
 * same way for all stores: queues of local waiters, deadlines, the detection of losses, the schedule of renewals, and
 * retries.
 *
 * <p>A backend is asynchronous, never blocks the calling thread, and must be thread-safe. Each {@code CompletionStage}
 * that it returns completes within the backend's own call timeout. If a stage completes exceptionally, the outcome is
 * unknown: the call may have taken effect.
 */
public interface LockBackend extends AutoCloseable {

    /** Returns what this store guarantees. */
    LockGuarantees guarantees();

    /** Returns the name of this kind of store, such as {@code redis}, for messages and metrics. */
    default String name() {
        return guarantees().backend();
    }

    /**
     * Creates a new lock request for {@code name}, with a unique identity and without any I/O. One client can have
     * several requests for the same name. Normally, all its waiters share one, but the client may still be releasing an
     * older one. A fair client creates one request for each waiter. Clients are fair only if the backend guarantees
     * {@link io.coordkit.lock.LockGuarantee#FAIR}.
     *
     * @param ttl how long the store keeps a granted lock that is not renewed
     * @param wake the backend runs this action when the lock may be free, and the client then calls
     *     {@link Candidacy#request} again. The action may run on any thread, and more often than needed
     */
    Candidacy stand(String name, Duration ttl, Runnable wake);

    /**
     * Renews locks that were granted to requests of this backend. If the store has several nodes, the backend sends one
     * batch to each node, and does so in parallel. So a dead node does not delay the renewals on the others.
     *
     * @return one stage for each request, in the given order
     */
    List<CompletionStage<Renewal>> renew(List<Candidacy> due);

    /**
     * Whether the store normally carries out the calls of this client for the same lock in the order in which they are
     * made, for example because they share one connection. The client then requests a lock again without waiting until
     * its last release is acknowledged. If a release does arrive late after all, the client notices this and repeats
     * the request.
     */
    default boolean keepsOrder() {
        return false;
    }

    /**
     * Returns the operations for read-write locks. Empty if this store does not guarantee
     * {@link io.coordkit.lock.LockGuarantee#READ_WRITE}.
     */
    default Optional<ReadWriteBackend> readWrite() {
        return Optional.empty();
    }

    /** Returns the operations for inspection and forced release. Empty if the store does not support them. */
    default Optional<AdminBackend> admin() {
        return Optional.empty();
    }

    /**
     * Closes the connections that the backend opened itself. Connections that it was given stay open. A granted lock that
     * was not abandoned must stay taken until its TTL or lease is over, because its holder may still work.
     */
    @Override
    void close();
}
