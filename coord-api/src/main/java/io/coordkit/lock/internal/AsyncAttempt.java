package io.coordkit.lock.internal;

import io.coordkit.lock.Hold;
import java.util.concurrent.CompletableFuture;

/** A mutex that can be tried without a thread that waits for the store's answer. */
public interface AsyncAttempt {

    /** The same as {@link io.coordkit.lock.Mutex#acquireAsync}, but does not wait for a busy lock. */
    CompletableFuture<Hold> acquireIfFree();
}
