package io.coordkit.testkit;

import io.coordkit.BackendUnreachableException;
import io.coordkit.lock.Hold;
import io.coordkit.lock.LockClient;
import io.coordkit.lock.LockLostException;
import io.coordkit.lock.LockUnreachableException;
import io.coordkit.lock.Mutex;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/** Waits for servers and events, long enough for a busy test machine. Thread-safe. */
public final class Patiently {
    private static final Duration MAX_WAIT = Duration.ofMinutes(1);
    private static final Duration PAUSE = Duration.ofMillis(200);
    private static final Duration MIN_POLL = Duration.ofMillis(10);
    private static final Duration MAX_POLL = Duration.ofMillis(100);
    private static final int POLLS = 20;

    private Patiently() {}

    /**
     * Opens a client or another resource. While the server does not answer, tries again for up to a minute.
     *
     * @throws BackendUnreachableException if the server does not answer within that minute
     */
    public static <T> T open(Supplier<T> opening) {
        long end = System.nanoTime() + MAX_WAIT.toNanos();
        while (true) {
            try {
                return opening.get();
            } catch (BackendUnreachableException e) {
                if (System.nanoTime() - end > 0) {
                    throw e;
                }
                LockSupport.parkNanos(PAUSE.toNanos());
            }
        }
    }

    /**
     * Does the same as {@link Mutex#tryAcquire(Duration)}. If the store does not answer during the wait, tries again for
     * up to a minute. So a test can use a short wait to show that a lock is taken.
     *
     * @throws LockUnreachableException if the store does not answer in any of the waits
     */
    public static Optional<Hold> tryAcquire(Mutex mutex, Duration wait) throws InterruptedException {
        long end = System.nanoTime() + MAX_WAIT.toNanos();
        while (true) {
            try {
                return mutex.tryAcquire(wait);
            } catch (LockUnreachableException e) {
                if (System.nanoTime() - end > 0) {
                    throw e;
                }
            }
        }
    }

    /**
     * Closes a client without its wait for open holds of other threads, whose locks then expire. A client ends that wait
     * if the closing thread is interrupted.
     */
    public static void closeWithoutWaiting(LockClient client) {
        Thread.currentThread().interrupt();
        try {
            client.close();
        } finally {
            Thread.interrupted();
        }
    }

    /**
     * Waits for up to a minute until the condition is true.
     *
     * @param what describes the condition, for the message of the exception
     * @throws TooLate if the condition is not true in time
     */
    public static void await(String what, BooleanSupplier condition) {
        await(what, MAX_WAIT, condition);
    }

    /**
     * Waits until the condition is true. Checks it at first every 10 ms, and then less often, see {@link #pause}.
     *
     * @param what describes the condition, for the message of the exception
     * @param maxWait the maximum wait
     * @throws TooLate if the condition is not true in time
     */
    public static void await(String what, Duration maxWait, BooleanSupplier condition) {
        long began = System.nanoTime();
        while (!condition.getAsBoolean()) {
            TooLate.check(began + maxWait.toNanos(), "%s", what);
            pause(began);
        }
    }

    /**
     * Pauses between two checks of a condition: for 5 % of the time since the first check, but for at least 10 ms and
     * at most 100 ms. So an event is noticed soon, and a long wait takes little processor time.
     *
     * @param began the time of the first check, by {@link System#nanoTime}
     */
    public static void pause(long began) {
        long pause = (System.nanoTime() - began) / POLLS;
        LockSupport.parkNanos(Math.max(MIN_POLL.toNanos(), Math.min(pause, MAX_POLL.toNanos())));
    }

    /**
     * Waits until the store has renewed a lock once more.
     *
     * @throws TooLate if the lock is not renewed within a minute
     * @throws LockLostException if the lock is lost before
     */
    public static void awaitRenewal(Hold hold) {
        AtomicReference<Duration> last = new AtomicReference<>(hold.remaining());
        await("a renewal of " + hold.name(), MAX_WAIT, () -> {
            hold.check();
            Duration remaining = hold.remaining();
            return remaining.compareTo(last.getAndSet(remaining)) > 0;
        });
    }
}
