package io.coordkit.lock.internal;

import io.coordkit.lock.Hold;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * A hold that can wait up to a second for its release, so that another process then finds the lock free. It never
 * reports a store that does not answer, because the caller's work has succeeded. The release then continues in the
 * background.
 */
public interface AwaitedRelease {
    Duration RELEASE_WAIT = Duration.ofSeconds(1);

    /** Closes this hold, and waits. An interrupt does not end the wait, and the thread stays interrupted. */
    void releaseWithin(Duration wait);

    /** Closes this hold. If a wait is needed, the future completes after it on the client's callback executor. */
    CompletableFuture<Void> releaseAsync();

    /** Whether a thread has waited in vain for a release of this hold's client, and that release is still pending. */
    boolean isStoreStalled();

    /** Calls {@link #isStoreStalled()}. False for an application's own implementation of {@link Hold}. */
    static boolean isStoreStalled(Hold hold) {
        return hold instanceof AwaitedRelease awaited && awaited.isStoreStalled();
    }

    /** Calls {@link #releaseWithin}. An application's own implementation of {@link Hold} is only closed. */
    static void release(Hold hold) {
        if (hold instanceof AwaitedRelease awaited) {
            awaited.releaseWithin(RELEASE_WAIT);
        } else {
            hold.close();
        }
    }

    /** Releases the holds together, and waits up to a second in total. */
    static void releaseAll(List<Hold> holds) {
        releaseAll(holds, RELEASE_WAIT);
    }

    /** Releases the holds together, the last one first, so that a waiter for several of them finds the rest free. */
    static void releaseAll(List<Hold> holds, Duration wait) {
        long deadline = System.nanoTime() + wait.toNanos();
        for (int i = holds.size() - 1; i >= 0; i--) {
            holds.get(i).close();
        }
        for (Hold hold : holds) {
            if (hold instanceof AwaitedRelease awaited) {
                awaited.releaseWithin(Duration.ofNanos(Math.max(0, deadline - System.nanoTime())));
            }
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
