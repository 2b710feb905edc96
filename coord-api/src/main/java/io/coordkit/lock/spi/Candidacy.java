package io.coordkit.lock.spi;

import io.coordkit.ConfigurationException;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * One lock request in the store, from the first call until the lock is released. The same methods serve stores that are
 * polled (Redis) and stores that have queues (etcd, ZooKeeper). {@link #request} both enters the queue and asks for the
 * lock.
 *
 * <p>Calls of {@code request}, {@code keepFor} and {@code abandon} never overlap: the lock client waits until one call
 * has succeeded or failed before it makes the next. But a failed call may still reach the store at any later time, and
 * so may a duplicate of any call.
 */
public interface Candidacy {

    /**
     * Asks for the lock. Idempotent: a repeated call, or a duplicate made by the network, never results in a second or
     * a different grant. The client repeats the call after a wake-up, after {@link Answer.Pending#retryAfter}, and
     * after a failure. If the call fails with a {@link io.coordkit.ConfigurationException}, the client does not repeat
     * it, and all callers that wait get the error at once.
     *
     * <p>The call always carries the TTL with which the request was created, and never a time from {@link #keepFor}.
     * So a duplicate that arrives after the release blocks the lock for one TTL at most. A duplicate that arrives after
     * {@code keepFor} never makes the lock end earlier.
     */
    CompletionStage<Answer> request();

    /**
     * Asks for the lock on behalf of callers that do not wait. If the lock is busy, the client normally abandons this
     * request, so the store need not queue it. The client may still call {@link #request} afterwards.
     */
    default CompletionStage<Answer> requestOnce() {
        return request();
    }

    /**
     * Returns whether the latest answer was {@link Answer.Pending} because of another client. If this is not certain,
     * returns false. The client then repeats the request when its last release is acknowledged, because the store may
     * have carried out the request before that release. Must not block.
     */
    default boolean isBehindOthers() {
        return false;
    }

    /**
     * Leaves the queue, or releases the lock. Idempotent, and without effect on the locks of other requests. If the
     * store has already notified this request that the lock is free, it now notifies the next one. The returned stage
     * completes when the store has acknowledged the call. If the call never reaches the store, the request expires
     * there after its TTL.
     */
    CompletionStage<Void> abandon();

    /**
     * Sets how long the store keeps the mutex that this request has. The time replaces the TTL, and may be longer or
     * shorter. It counts from now. The store then keeps the lock without renewals, even if this client is closed or its
     * process dies. The lock ends earlier only if {@link #abandon} is called, or if this method is called again.
     *
     * <p>The call names the grant of the latest {@link Answer.Granted}, and has no effect on any other grant. It never
     * takes a free lock. After the store has acknowledged it, no earlier call of this method has any effect, and
     * neither has a duplicate of this one. To achieve this, number the calls, and let the store ignore all that are not
     * newer than the last one that it has carried out. After a failure, the client may call this method again, or
     * {@link #request}, or {@link #abandon}. All three must work whether or not the failed call has taken effect.
     *
     * <p>Backends that do not override this method have no leases; see {@link io.coordkit.lock.Mutex#withLease}.
     */
    default CompletionStage<Renewal> keepFor(Duration time) {
        return CompletableFuture.failedStage(
                new ConfigurationException("This lock backend does not support locks with a lease"));
    }

    /**
     * Asks whether this request has lost the mutex for which it has a lease, and changes nothing in the store. The
     * client calls this method instead of renewals, and as often. It may do so during any other call of this request.
     *
     * <p>The result is the reason for the loss, as in {@link Renewal.Gone}, or empty if the request still has the lock.
     * After {@link AdminBackend#revoke}, it contains the operator's reason. Report a loss only if the store has
     * confirmed it, and fail if the state is unknown. After a failure, the holder keeps its lease.
     *
     * <p>The default fails with an {@link UnsupportedOperationException}, and the client then stops polling. The holder
     * learns of a loss only when it extends its lease, or when the lease is over.
     */
    default CompletionStage<Optional<String>> poll() {
        return CompletableFuture.failedStage(
                new UnsupportedOperationException("This lock backend does not support polls of a lease"));
    }
}
