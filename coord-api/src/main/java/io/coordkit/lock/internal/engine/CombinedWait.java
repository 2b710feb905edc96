package io.coordkit.lock.internal.engine;

import io.coordkit.lock.CountingSemaphore;
import io.coordkit.lock.LockUnreachableException;
import io.coordkit.lock.MultiLock;
import java.time.Duration;

/**
 * One call that waits for several locks, for example for a permit of a {@link CountingSemaphore} or for a
 * {@link MultiLock}. Such a call sends several requests, one after the other. So the last of them may be sent so late
 * that the store cannot answer it before the wait ends. Not thread-safe.
 */
public final class CombinedWait {
    private final long deadline;
    private boolean answered;
    private long answeredAt;

    public CombinedWait(Duration wait) {
        this.deadline = System.nanoTime() + wait.toNanos();
    }

    /** Returns the rest of the wait, at least 1 ns. */
    public Duration left() {
        return Duration.ofNanos(Math.max(1, deadline - System.nanoTime()));
    }

    public boolean isOver() {
        return System.nanoTime() - deadline >= 0;
    }

    /** Notes that the store has just answered. */
    public void answered() {
        answered = true;
        answeredAt = System.nanoTime();
    }

    public boolean isAnswered() {
        return answered;
    }

    /**
     * Returns whether the locks count as busy, although the last request has failed. This is the case if that request
     * only had no answer yet, and the store has answered another request in the last second of the wait.
     */
    public boolean endedBusy(LockUnreachableException failure) {
        return failure.getCause() == null && answered && deadline - answeredAt < LockState.RECENT.toNanos();
    }
}
