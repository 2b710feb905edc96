package io.coordkit.id.snowflake;

import io.coordkit.id.IdUnavailableException;
import io.coordkit.internal.logging.LogText;
import io.coordkit.observe.CoordEvent;
import io.coordkit.observe.CoordObserver;
import java.time.Duration;
import java.util.concurrent.locks.LockSupport;
import java.util.function.LongConsumer;
import java.util.function.LongSupplier;

/**
 * Parks a thread until a condition holds or the maximum wait is over.
 *
 * <p>The maximum wait is over when it is exceeded either by the time that has passed on the clock or by the sum of all
 * pauses. The sum ends the wait even if the clock stands still. The pauses become longer with each check, so that a
 * clock that has stopped is not read too often. Thread-safe.
 */
final class ClockWait {
    private static final long MIN_PAUSE_NANOS = 50_000;
    private static final long MAX_PAUSE_NANOS = 1_000_000;
    /**
     * The longest single pause. After each pause, the thread checks whether the clock was set or the generator was
     * closed.
     */
    private static final long MAX_SLEEP_NANOS = 20_000_000;

    private final String tag;
    private final LongSupplier ticker;
    private final LongConsumer park;
    private final CoordObserver observer;

    /** @param park pauses the thread for at most about the given number of nanoseconds */
    ClockWait(String tag, LongSupplier ticker, LongConsumer park, CoordObserver observer) {
        this.tag = tag;
        this.ticker = ticker;
        this.park = park;
        this.observer = observer;
    }

    /** Creates an instance that parks the calling thread. */
    static ClockWait parked(String tag, LongSupplier ticker, CoordObserver observer) {
        return new ClockWait(tag, ticker, nanos -> LockSupport.parkNanos(tag, nanos), observer);
    }

    /** The condition that a caller waits for. */
    interface Condition {
        /**
         * Returns the nanoseconds until the condition will probably hold, or zero or less if it holds. Throws an
         * exception to end the wait.
         */
        long nanosLeft();

        /** The name of the condition in messages and events. */
        String name();

        /** The sentence that says why the condition does not hold yet, after the wait has ended. */
        default String whyLate(Duration left) {
            return "By the clock, it is still " + LogText.duration(left) + " away";
        }
    }

    /**
     * Waits until the condition holds.
     *
     * @throws IdUnavailableException if it does not hold within {@code maxWait}
     */
    void until(Condition condition, Duration maxWait) {
        until(condition, maxWait, 0);
    }

    /**
     * Waits for a condition that will hold after a known time, unless the clock stands still.
     *
     * @param expectedNanos the time after which the condition should hold
     * @throws IdUnavailableException if the condition does not hold within {@code expectedNanos} plus {@code maxWait}
     */
    void until(Condition condition, Duration maxWait, long expectedNanos) {
        long limit = maxWait.toNanos() + expectedNanos;
        long began = ticker.getAsLong();
        long paused = 0;
        long pause = MIN_PAUSE_NANOS;
        boolean interrupted = false;
        try {
            for (long left = condition.nanosLeft(); left > 0; left = condition.nanosLeft()) {
                if (Math.max(paused, ticker.getAsLong() - began) >= limit) {
                    throw new IdUnavailableException(
                            tag,
                            condition.name() + " did not come within " + LogText.duration(maxWait) + ". "
                                    + condition.whyLate(Duration.ofNanos(left)),
                            null);
                }
                long requested = Math.max(pause, Math.min(left, MAX_SLEEP_NANOS));
                park.accept(requested);
                // Clears the interrupt flag, because a thread does not park while it is set.
                interrupted |= Thread.interrupted();
                paused += requested;
                pause = Math.min(2 * pause, MAX_PAUSE_NANOS);
            }
        } finally {
            if (interrupted) {
                Thread.currentThread().interrupt();
            }
            if (paused > 0) {
                observer.on(new CoordEvent.IdStalled(
                        tag, condition.name(), Duration.ofNanos(Math.max(0, ticker.getAsLong() - began))));
            }
        }
    }
}
