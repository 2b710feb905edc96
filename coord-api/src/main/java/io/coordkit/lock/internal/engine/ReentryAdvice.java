package io.coordkit.lock.internal.engine;

import io.coordkit.internal.logging.LogText;
import io.coordkit.lock.Mutex;

/** Explains the timeout of a thread that has waited for its own hold. Users of Redisson expect a reentrant lock. */
public final class ReentryAdvice {
    private ReentryAdvice() {}

    /** Returns the sentences that follow the timeout's message; empty unless the current thread holds or keeps a lock. */
    public static String of(Mutex mutex) {
        if (!(mutex instanceof ClientMutex standard)) {
            return "";
        }
        if (!standard.isHeldByThisThread()) {
            return standard.keptByThisThread()
                    .map(kept -> ". This thread has unlocked '" + LogText.excerpt(kept) + "', but keeps it until its"
                            + " transaction ends. That can deadlock with a thread that locks in another order. Lock the"
                            + " names in sorted order, or together with multiLock")
                    .orElse("");
        }
        String advice = standard.isReadWrite()
                ? "acquire cannot reenter, upgrade or downgrade a read-write lock: close the hold first."
                        + " With asReadWriteLock(), a thread may reenter, and a writer may read"
                : "acquire is not reentrant: close the hold first, or use Hold.reenter() or asReentrantLock()";
        return ". This thread has already acquired '" + LogText.excerpt(mutex.name())
                + "', and that hold is still open. " + advice;
    }
}
