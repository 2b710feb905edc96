package io.coordkit.lock.internal.engine;

import io.coordkit.internal.logging.LogText;
import io.coordkit.lock.Mutex;

/** Explains the timeout of a thread that has waited for its own hold. Users of Redisson expect a reentrant lock. */
public final class ReentryAdvice {
    private ReentryAdvice() {}

    /** Returns the sentences that follow the timeout's message; empty unless the current thread holds the lock. */
    public static String of(Mutex mutex) {
        return mutex instanceof ClientMutex standard && standard.isHeldByThisThread()
                ? ". This thread has already acquired '" + LogText.excerpt(mutex.name())
                        + "', and that hold is still open."
                        + " acquire is not reentrant: close the hold first, or use Hold.reenter() or asReentrantLock()"
                : "";
    }
}
