package io.coordkit.lock.internal;

import io.coordkit.lock.Hold;
import java.util.concurrent.CompletableFuture;

/**
 * A hold that can wait up to a second for its release, so that another process then finds the lock free. It never
 * reports a store that does not answer, because the caller's work has succeeded. The release then continues in the
 * background.
 */
public interface AwaitedRelease {

    /** Closes this hold, and waits. An interrupt does not end the wait, and the thread stays interrupted. */
    void release();

    /** Closes this hold. If a wait is needed, the future completes after it on the client's callback executor. */
    CompletableFuture<Void> releaseAsync();

    /** Calls {@link #release()}. An application's own implementation of {@link Hold} is only closed. */
    static void release(Hold hold) {
        if (hold instanceof AwaitedRelease awaited) {
            awaited.release();
        } else {
            hold.close();
        }
    }

    /** Calls {@link #releaseAsync()}. An application's own implementation of {@link Hold} is only closed. */
    static CompletableFuture<Void> releaseAsync(Hold hold) {
        if (hold instanceof AwaitedRelease awaited) {
            return awaited.releaseAsync();
        }
        hold.close();
        return CompletableFuture.completedFuture(null);
    }
}
