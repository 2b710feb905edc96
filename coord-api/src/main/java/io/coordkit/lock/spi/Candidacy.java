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
     * Asks for the lock. Idempotent: a retried call, or a duplicate made by the network, never results in a second or
     * a different grant. The client repeats the call after a wake-up, after {@link Answer.Pending#retryAfter}, and
     * after a failure. If the call fails with a {@link io.coordkit.ConfigurationException}, the client does not retry
     * it, and all callers that wait get the error at once.
     *
     * <p>The network may deliver a duplicate of this call late. So always send the TTL with which the request was
     * created, and never a time from {@link #keepFor}. A duplicate that arrives after the release then blocks the lock
     * for one TTL at most. A duplicate that arrives after {@code keepFor} must not make the lock end earlier.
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
     * Returns true if the latest answer was {@link Answer.Pending}, and another client was certainly the reason. Must
     * not block.
     *
     * <p>A client may release a lock and request it again at once. If the request reaches the store before the release,
     * the lock is busy only because of this client itself. Return false whenever that may be the case. The client then
     * repeats the request as soon as its release is acknowledged.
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
     * <p>The call applies only to the grant of the latest {@link Answer.Granted}. It never changes another grant, and
     * never takes a free lock.
     *
     * <p>Calls can arrive late or twice. For example, a delayed call for 1 s must not shorten a lock that a newer call
     * has set to 1 hour. So once the store has acknowledged a call, it must ignore all earlier calls, and duplicates of
     * that call. To achieve this, number the calls, and let the store remember the last number that it has carried out.
     *
     * <p>After a failure, the client may call this method again, or {@link #request}, or {@link #abandon}. All three
     * must work whether or not the failed call has taken effect.
     *
     * <p>Backends that do not override this method have no leases; see {@link io.coordkit.lock.Mutex#withLease}.
     */
    default CompletionStage<Renewal> keepFor(Duration time) {
        return CompletableFuture.failedStage(
                new ConfigurationException("This lock backend does not support locks with a lease"));
    }

    /**
     * Makes the latest grant a lease without a call to the store, and returns true. The client calls this method in
     * place of {@link #keepFor} if the grant is valid for the whole lease. Must not block.
     *
     * <p>Return false unless the store ends the lock by itself one TTL after the request. That is not so if the lock
     * depends on a session which the client keeps alive. The client then calls {@code keepFor}.
     */
    default boolean keepAsGranted() {
        return false;
    }

    /**
     * As {@link #keepFor}, for the rest of the minimum time of a lock that its holder has released. Only
     * {@link #abandon} follows this call. A backend overrides it if it can use the knowledge that nobody holds the lock.
     */
    default CompletionStage<Renewal> keepAfterRelease(Duration time) {
        return keepFor(time);
    }

    /**
     * Asks the store whether a lock with a lease was lost, and changes nothing. Such a lock is never renewed, so no
     * renewal can report its loss. The client calls this method instead, after each third of the TTL. The call may
     * overlap with any other call of this request.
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

    /**
     * Returns why this request has lost its lock, if the backend has learnt of that by itself. Such a backend runs the
     * request's {@code wake} action, and the client then calls this method. So the holder is told at once, and not at
     * the next renewal or poll. Must not block.
     */
    default Optional<String> knownLoss() {
        return Optional.empty();
    }
}
