package io.coordkit.lock;

import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Lock;

/**
 * A reentrant distributed {@link Lock} with a fencing token. Get one from {@link Mutex#asReentrantLock()}.
 *
 * <p>The thread that acquires the lock is its owner. The owner may lock it again without a call to the store, and must
 * unlock it the same number of times. All {@code FencedLock} objects with the same name and client are the same lock.
 * If only some of them have a lease, the one that the thread locked first decides whether a lease applies. The
 * exception is the {@linkplain ReadWriteMutex#asReadWriteLock() downgrade} of a write lock. Conditions are not supported.
 *
 * <h2>If the lock is lost</h2>
 *
 * The owner cannot re-enter a lost lock. That attempt throws a {@link LockLostException}, and so does the last
 * {@link #unlock}. After that unlock, the thread can acquire the lock as usual.
 *
 * <p>Two common kinds of code never unlock a lost lock. Their thread acquires the lock anew from the store, with a
 * greater token:
 *
 * <ul>
 *   <li>Code that lets a {@linkplain Mutex#withLease lease} expire, and later calls {@code tryLock} again.
 *   <li>Code that unlocks only if {@link #isHeldByCurrentThread}. Once this method or {@link #getHoldCount} has
 *       reported the loss, all locking methods ask the store again. The same holds once {@link #isLocked} has
 *       returned false or has failed.
 * </ul>
 *
 * <p>If outer code unlocks the lost lock nevertheless, it still gets the {@code LockLostException}. A client remembers
 * the last 10,000 of these locks. For an older one, {@code unlock} throws an {@link IllegalMonitorStateException}.
 *
 * <p>Thread-safe.
 *
 * <h2>Leases, downgrades and {@code isLocked}</h2>
 *
 * <ul>
 *   <li>A re-entry does not restart a lease. After a lease has expired without {@code unlock}, the thread's next
 *       {@code lock} throws, but {@code tryLock} requests the lock again.
 *   <li>If a writer acquires the read lock and releases the write lock, other readers wait until it has released the
 *       read lock too. The later end of both leases applies, or none if one lock has no lease.
 *   <li>{@code isLocked} reads the store, unless the current thread holds the lock, and throws a
 *       {@code LockUnreachableException} after 10 s without an answer. Each side of a read-write lock reports only its
 *       own holders.
 * </ul>
 *
 * <h2>Reentrant multi-locks</h2>
 *
 * <p>{@code MultiLock.asReentrantMultiLock} acquires one such lock per name. The watchdog renews them, unless you call
 * {@code withLease} first.
 *
 * <ul>
 *   <li>If {@code lock} fails or {@code tryLock} returns {@code false}, the thread holds the same locks as before the
 *       call.
 *   <li>If one of the locks was lost, the outermost {@code unlock} releases the others, and then throws a
 *       {@code LockLostException}. {@code isHeldByCurrentThread()} releases the others too, and returns {@code false}.
 *       With a lease, {@code tryLock} does so before it starts. Single locks that outer code has acquired stay held. A
 *       later {@code unlock} of the lost entry throws an {@code IllegalMonitorStateException}.
 *   <li>With a lease, the client extends the earlier leases when it has all locks, and retakes those that have expired.
 *       If that fails, it releases all, and starts again until the timeout. A re-entered lock keeps its own expiry.
 * </ul>
 */
public interface FencedLock extends Lock {

    /**
     * Returns the current thread's hold, for its {@linkplain Hold#token token} or for a fence. The token stays the same
     * from the first lock to the last unlock. Closing the returned hold does nothing, because only {@link #unlock}
     * releases the lock. If the lock was lost, the hold reports that.
     *
     * @throws IllegalMonitorStateException if the current thread has not locked this lock
     */
    Hold hold();

    /**
     * Returns how many times the current thread has locked this lock without unlocking it, or 0 if the lock was lost.
     * This method does not call the store.
     */
    int getHoldCount();

    /** Returns whether the current thread has locked this lock, and has not lost it. Does not call the store. */
    default boolean isHeldByCurrentThread() {
        return getHoldCount() > 0;
    }

    /**
     * Returns whether any thread of any process holds this lock. The answer can be out of date at once, so use it for
     * monitoring, and use {@link #tryLock()} to decide who may work. One side of a read-write lock reports only the
     * holders of that side.
     *
     * <p>Unless the current thread holds the lock, this method reads it from the store, as {@link LockAdmin#inspect}
     * does. It waits up to 10 seconds for the answer. An interrupt does not end the wait.
     *
     * @throws LockUnreachableException if the store did not answer
     * @throws io.coordkit.ConfigurationException if an application's own backend does not support inspection
     */
    boolean isLocked();

    /**
     * Acquires the lock, and waits up to 366 days for it, also while the store is unreachable.
     *
     * @throws LockLostException if the current thread has locked it before, and has lost it
     * @throws IllegalMonitorStateException if this is a write lock, and the current thread has only its read lock
     */
    @Override
    void lock();

    /**
     * Acquires the lock if it is free now, or if the current thread holds it.
     *
     * @throws LockUnreachableException if the store did not answer; the lock is not held then
     * @throws LockLostException if the current thread has locked it before without a lease, and has lost it
     */
    @Override
    boolean tryLock();

    /**
     * As {@link #tryLock()}, but waits up to {@code time} for a busy lock. The store gets 750 ms for its first answer
     * even if {@code time} is shorter, so that a short wait can get a free lock.
     */
    @Override
    boolean tryLock(long time, TimeUnit unit) throws InterruptedException;

    /**
     * Leaves the lock once. The last call releases it, and waits up to a second for the store, so that another process
     * then finds the lock free. Without an answer, the release continues in the background. An interrupt does not end
     * the wait, and the thread stays interrupted.
     *
     * @throws IllegalMonitorStateException if the current thread has not locked this lock
     * @throws LockLostException from the last call, if the lock was lost; the call counts nevertheless
     */
    @Override
    void unlock();
}
