package io.coordkit.lock;

import java.util.concurrent.locks.Lock;

/**
 * A multi-lock that belongs to a thread. Get one from {@link MultiLock#asReentrantMultiLock()}, which states its rules.
 * All objects with the same names and client are the same lock. Thread-safe.
 */
public interface ReentrantMultiLock extends Lock {

    /**
     * Returns whether the current thread holds all of the locks. Use it to unlock only a lock that is still held.
     *
     * <p>Such code skips its {@link #unlock} if one of the locks was lost, and would keep the others. So in that case,
     * this method undoes all that the thread has locked through this multi-lock, and waits up to a second for the
     * releases. A later {@code unlock} throws an {@link IllegalMonitorStateException}. What the thread has locked in
     * other ways stays. In all other cases, this method changes nothing, and does not call the store.
     */
    boolean isHeldByCurrentThread();
}
