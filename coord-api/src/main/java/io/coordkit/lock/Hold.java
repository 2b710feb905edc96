package io.coordkit.lock;

import java.time.Duration;

/**
 * A handle for an acquired distributed lock. It has a fencing token, with which a resource, such as a database, can
 * reject the writes of stale holders.
 *
 * <p>A holder can lose its lock. The cause decides how soon the holder learns of the loss:
 *
 * <ul>
 *   <li>The lock expires while the JVM is running. The holder learns of it before the store can give the lock to
 *       another client.
 *   <li>The lock disappears by a failover, an eviction or a deletion. The holder learns of it at the watchdog's next
 *       renewal or the next check of its lease, at most a third of the TTL later.
 *   <li>The lock expires while the JVM is paused, for example in a GC pause. The first {@link #check()} after the pause
 *       reports the loss.
 * </ul>
 *
 * <p>Only the fencing token protects writes at all times, and only if the resource checks it (see Kleppmann, "How to do
 * distributed locking", 2016).
 *
 * <p>Thread-safe. Any thread may use and close it.
 */
public interface Hold extends AutoCloseable {

    /** Returns the name of the lock. */
    String name();

    /**
     * Returns the fencing token. It is greater than the tokens of all earlier holders of this lock. A hold from
     * {@link #reenter()} has the same token as the original one. All readers between two writers of a
     * {@link ReadWriteMutex} also have the same token.
     */
    long token();

    /**
     * Returns how long the lock is certainly still held, even if no renewal succeeds from now on. Zero if the lock was
     * lost or this hold is closed.
     */
    Duration remaining();

    /** Returns true if this hold is open and the lock is certainly still held. This method does not call the store. */
    boolean isHeld();

    /**
     * Checks that the lock is still held, without a call to the store.
     *
     * @throws LockLostException if the lock was lost
     * @throws IllegalStateException if this hold is closed
     */
    void check();

    /**
     * Returns another hold of the same lock with the same token, without a call to the store. The lock is released when
     * all its holds are closed.
     *
     * @throws LockLostException if the lock was lost
     * @throws IllegalStateException if this hold is closed
     */
    Hold reenter();

    /**
     * Runs {@code action} once when the lock is lost, on the client's callback executor. If the lock is already lost,
     * the action runs at once. It never runs if this hold was closed before the loss.
     */
    void onLost(Runnable action);

    /**
     * Runs {@code body} on the calling thread, and does not close this hold afterwards. If the lock is lost before the
     * body ends, the thread is interrupted. This method then throws a {@link LockLostException}, even if the body has
     * returned a result. A body that closes the client itself is not interrupted.
     *
     * @return the result of the body, if the lock was held all the time
     * @throws LockLostException if the lock was lost before the body ended. If the body also threw an exception,
     *     {@link Throwable#getSuppressed} of this one returns it
     * @throws InterruptedException if thrown by the body
     * @throws E if thrown by the body
     */
    default <T, E extends Exception> T call(LockedBody<T, E> body) throws InterruptedException, E {
        return LossInterrupt.call(this, body);
    }

    /**
     * Sets a new end for the {@linkplain Mutex#withLease lease} of this lock, and waits for the store's answer. The
     * token stays the same. So does the minimum time, which is the {@code atLeast} of
     * {@link Mutex#withLease(Duration, Duration)}. For a {@link ReadWriteMutex}, this method does not call the store.
     *
     * @param atMost how long the lock lasts from now, 100 ms to 1 day. The new end may be earlier than the old one, but
     *     not earlier than the minimum time
     * @throws LockLostException if the lock was lost, or its lease ended before the store answered
     * @throws LockUnreachableException if the store did not answer, or does not allow so long a lease. You can retry
     *     the call. The store may now have either the old end or the new one. So this hold is valid only until the
     *     earlier of the two, but other clients may have to wait until the later one
     * @throws InterruptedException if interrupted while waiting; the call may still take effect
     * @throws IllegalStateException if this hold is closed
     * @throws IllegalArgumentException if the time is out of range
     * @throws UnsupportedOperationException if the lock has no lease, because such a lock is renewed automatically
     */
    void extend(Duration atMost) throws InterruptedException;

    /**
     * As {@link #extend(Duration)}, but also replaces the minimum time.
     *
     * @param atLeast how long the lock stays taken from now, even if this hold is closed earlier; zero to {@code atMost}
     * @throws UnsupportedOperationException if this is a hold of a {@link ReadWriteMutex}, and {@code atLeast} is not
     *     zero
     */
    void extend(Duration atLeast, Duration atMost) throws InterruptedException;

    /**
     * Closes this hold, and waits until the store has acknowledged the release. After that, another process can get the
     * lock, unless the minimum time of a lease is still running. Returns at once if there is nothing to release: other
     * holds from {@link #reenter} are open, or the lock was handed over to a waiter of the same client. The hold may
     * already be closed. Unlike {@link #close}, this does not keep the lock for the thread's transaction.
     *
     * @param wait how long to wait for the store
     * @throws LockUnreachableException if the store did not acknowledge the release in time. The hold is closed
     *     nevertheless, and the client keeps retrying the release
     * @throws InterruptedException if interrupted while waiting; the hold is closed nevertheless
     */
    void closeAndWait(Duration wait) throws InterruptedException;

    /**
     * Closes this hold. The lock is released when all its holds are closed. This method does not wait for the store's
     * answer, never throws an exception, and is idempotent. If the lock was lost, closing does not affect its next
     * holder.
     *
     * <p>Inside a transaction that may write, the lock stays held until that transaction ends, so the next holder sees its
     * writes. Meanwhile, this thread can acquire the lock again. If the lock is lost before the commit, the transaction is
     * rolled back. This applies to Spring, to JTA with {@code Jta.dataSource}, and to steps and two-phase bodies.
     *
     * <p>If the JVM exits while the lock client is still open, the exit waits up to 3 seconds for releases that have
     * begun. If you close a lock with a lease during the exit, for example in a shutdown hook, this method itself waits
     * up to 3 seconds.
     */
    @Override
    void close();
}
