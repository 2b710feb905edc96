package io.coordkit.internal.concurrent;

import java.time.Duration;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/** Waits for results even if the waiting thread is interrupted. */
public final class Uninterruptibly {
    private Uninterruptibly() {}

    /**
     * Waits for the result. An interrupt does not end the wait; the thread's interrupt flag is set again afterwards.
     * The calling thread measures the timeout itself, so a late timer cannot make the wait longer.
     *
     * @throws TimeoutException if there is no result within the timeout; the result may still arrive later
     */
    public static <T> T get(Future<T> answer, Duration timeout) throws ExecutionException, TimeoutException {
        long end = System.nanoTime() + timeout.toNanos();
        boolean interrupted = false;
        try {
            while (true) {
                try {
                    return answer.get(end - System.nanoTime(), TimeUnit.NANOSECONDS);
                } catch (InterruptedException e) {
                    interrupted = true;
                }
            }
        } finally {
            if (interrupted) {
                Thread.currentThread().interrupt();
            }
        }
    }
}
