package io.coordkit.lock;

import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.Lock;

/**
 * A named, exclusive distributed lock. Among all processes, it has at most one holder at a time, within the backend's
 * {@link LockGuarantees}.
 *
 * <p>The lock belongs to a {@link Hold}, and not to a thread. Any thread may use and close the hold. Acquiring is not
 * reentrant: a thread that holds the lock and acquires it again waits like every other thread. To re-enter the lock,
 * call {@link Hold#reenter()}, or use {@link #asReentrantLock()}.
 *
 * <p>Waiting threads do not poll the store, because the client notifies them. A caller can wait for at most 366 days,
 * and its maximum wait must be longer than zero. Thread-safe.
 *
 * <h2>Who gets a released mutex</h2>
 *
 * <p>Without {@code fair}, the callers of one client take turns. Between clients, the store decides:
 *
 * <ul>
 *   <li>On Redis, PostgreSQL, etcd and ZooKeeper, the request that reached the store first wins. On the first two, an
 *       expired mutex goes to whoever asks first.
 *   <li>On MySQL, MariaDB and H2, no order is promised. The client that had the mutex yields to one that has waited for
 *       100 ms.
 *   <li>On Redlock, the oldest waiter is woken, but a new request can be faster.
 * </ul>
 *
 * <p>If a waiter with a lease times out, the next one with the same lease takes over its request, so prefer a constant
 * lease. Calls without a wait never queue. On etcd and ZooKeeper, they take one more round trip for 100 ms after a
 * refusal.
 *
 * <p>Requests for a fair lock or a write lock are sent to the store 16 at a time.
 */
public interface Mutex {

    /** Returns the name of the lock. */
    String name();

    /**
     * Acquires the lock if it is free now. This method waits only for one answer from the store.
     *
     * @return the hold, or empty if another holder has the lock
     * @throws LockUnreachableException if the store did not answer; the lock is not held then
     * @throws InterruptedException if interrupted; the lock is not held then
     */
    Optional<Hold> tryAcquire() throws InterruptedException;

    /**
     * Acquires the lock, and waits up to {@code wait} for it.
     *
     * @return the hold, or empty if the lock stayed busy for the whole wait
     * @throws LockUnreachableException if the store was not answering at the end of the wait; the lock is not held then
     * @throws InterruptedException if interrupted; the lock is not held then
     */
    Optional<Hold> tryAcquire(Duration wait) throws InterruptedException;

    /**
     * Acquires the lock, and waits up to {@code wait} for it.
     *
     * @throws LockTimeoutException if the lock stayed busy for the whole wait
     * @throws LockUnreachableException if the store was not answering at the end of the wait; the lock is not held then
     * @throws InterruptedException if interrupted; the lock is not held then
     */
    Hold acquire(Duration wait) throws InterruptedException;

    /**
     * Acquires the lock without blocking the calling thread. The future completes on the client's callback executor.
     * Its result is the hold, or an exception that {@link #acquire} would throw. If the future is cancelled, the
     * request is withdrawn, and the lock is not held.
     */
    CompletableFuture<Hold> acquireAsync(Duration wait);

    /**
     * Acquires the lock, runs {@code body} on the calling thread, and releases the lock. Waits up to {@code wait} for
     * the lock. If the lock is lost before the body ends, the thread is interrupted. This method then throws a
     * {@link LockLostException}, even if the body has returned a result.
     *
     * @return the result of the body, if the lock was held all the time
     * @throws LockLostException if the lock was lost before the body ended. If the body also threw an exception,
     *     {@link Throwable#getSuppressed} of this one returns it
     * @throws LockTimeoutException if the lock stayed busy for the whole wait; the body did not run
     * @throws LockUnreachableException if the store was not answering at the end of the wait; the body did not run
     * @throws InterruptedException if interrupted while waiting, or thrown by the body
     * @throws E if thrown by the body
     */
    <T, E extends Exception> T call(Duration wait, LockedBody<T, E> body) throws InterruptedException, E;

    /**
     * Returns a view of this mutex that is held for a fixed time, called a lease. Use it for a job that must not block
     * others for ever if it hangs. The store keeps the lock for {@code atMost} after it was acquired, and the client
     * never renews it. So the lock is also held while the store is unreachable. When the time is over, the hold reports
     * a loss, and another client can get the lock. If the process dies, the lock stays taken until then.
     * {@link Hold#extend} sets a new end.
     *
     * <p>After each third of its TTL, the client asks the store whether the lock is lost, for example by a
     * {@linkplain LockAdmin#forceRelease(String, String) forced release}. If it gets no answer, the lock stays held.
     *
     * <p>With or without a lease, a name stands for the same lock in the store. So holders of both kinds exclude each
     * other.
     *
     * <p>On one side of a {@link ReadWriteMutex}, the lease is a deadline in the client. The watchdog renews the lock
     * until then, and the client then reports the loss and releases the lock. So this lock is lost in an outage that is
     * longer than the TTL, and is free one TTL after its process has died.
     *
     * @param atMost 100 ms to 1 day
     * @throws IllegalArgumentException if the time is out of range
     */
    default Mutex withLease(Duration atMost) {
        return withLease(Duration.ZERO, atMost);
    }

    /**
     * As {@link #withLease(Duration)}, but the lock also stays taken for {@code atLeast} after it was acquired, even if
     * its hold and the client are closed earlier. Use this for jobs that several machines start at the same time of
     * day. If a job ends before the machine with the slowest clock has started it, that machine still finds the lock
     * taken.
     *
     * <p>If no caller receives the lock, for example because {@code acquire} was interrupted, it is free at once.
     *
     * @param atLeast greater than the difference between the machines' clocks, and at most {@code atMost}
     * @throws UnsupportedOperationException if this is one side of a {@link ReadWriteMutex}, and {@code atLeast} is not
     *     zero
     */
    Mutex withLease(Duration atLeast, Duration atMost);

    /**
     * Returns this mutex as a lock that belongs to a thread, which may lock it again. The thread can also get its hold,
     * with the fencing token.
     */
    FencedLock asReentrantLock();

    /** Returns the same lock as {@link #asReentrantLock()}, as a plain {@link Lock} of the JDK. */
    default Lock asLock() {
        return asReentrantLock();
    }
}
