package io.coordkit.testkit.server;

import io.coordkit.testkit.internal.ServerTimeoutException;
import java.time.Duration;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;

/** Waits until servers have reached an expected state. */
final class Await {
    private static final Duration POLL = Duration.ofMillis(50);

    private Await() {}

    /**
     * Waits until the condition is true. If it throws an {@link IllegalStateException}, for example because a server
     * does not answer, it counts as false.
     *
     * @param what the expected event in the infinitive, for the message, for example {@code etcd to end}
     * @throws ServerTimeoutException if the condition does not become true in time
     * @throws IllegalStateException if the thread is interrupted
     */
    static void until(BooleanSupplier condition, Duration timeout, String what) {
        long deadline = System.nanoTime() + timeout.toNanos();
        while (true) {
            IllegalStateException failure = null;
            try {
                if (condition.getAsBoolean()) {
                    return;
                }
            } catch (IllegalStateException notYet) {
                failure = notYet;
            }
            if (Thread.currentThread().isInterrupted()) {
                throw new IllegalStateException("Interrupted while waiting for " + what, failure);
            }
            if (System.nanoTime() - deadline > 0) {
                throw new ServerTimeoutException("Timed out while waiting for " + what, failure);
            }
            LockSupport.parkNanos(POLL.toNanos());
        }
    }
}
