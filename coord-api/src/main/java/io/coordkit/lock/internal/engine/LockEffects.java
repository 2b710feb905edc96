package io.coordkit.lock.internal.engine;

import io.coordkit.lock.Mutex;
import io.coordkit.observe.CoordEvent;
import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;

/**
 * The actions that a {@link LockState} can request, for example calls to the store. The {@link LockDriver} carries them
 * out after the state has changed, in the order of the requests.
 */
interface LockEffects {

    /**
     * Sends the request to the store. {@link LockState#answered} receives the answer.
     *
     * @param once true if only {@link Mutex#tryAcquire()} calls need the answer, which do not wait for a busy lock
     */
    void request(LockRequest request, boolean once);

    /**
     * Releases the lock in the store, or withdraws the request. {@link LockState#releaseAnswered} receives the answer.
     */
    void release(LockRequest request);

    /** Calls the {@code transition} on the state after the given delay, unless the timer is cancelled first. */
    void schedule(RetryTimer timer, Duration delay, Consumer<LockState> transition);

    /** Gives the lock to the waiter. */
    void acquired(Waiter waiter, LockOwnership ownership, boolean handedOver);

    /**
     * Reports the loss of the lock to its holder. Then releases the lock in the store, so that the next client can get
     * it.
     *
     * @param listeners the holder's {@code onLost} actions
     */
    void lost(LockOwnership ownership, List<Runnable> listeners, String reason);

    /** Runs an {@code onLost} action that was registered after the loss. */
    void runListener(Runnable listener);

    /** Reports an event to the client's observer. */
    void observe(CoordEvent event);

    /**
     * Reports a failed call to the store.
     *
     * @param call {@code request}, {@code renew}, {@code poll} or {@code abandon}
     * @param first true if this is the first failure since the store's last answer, and the call is retried
     */
    void callFailed(LockRequest request, String call, Throwable failure, boolean first);

    /** Reports a release that the store did not acknowledge before the lock's TTL had passed. */
    void releaseUnacknowledged();

    /** Removes the lock from the client, because no caller in this client waits for it or holds it. */
    void retired();
}
