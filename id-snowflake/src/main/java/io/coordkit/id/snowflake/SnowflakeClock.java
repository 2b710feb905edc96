package io.coordkit.id.snowflake;

import io.coordkit.id.WorkerWindow;
import java.time.Duration;
import java.time.Instant;

/**
 * The times that a generator may put into IDs now, and the clock that it follows. For a leased worker ID, this is
 * the clock of the store. For a fixed worker ID, it is the wall clock. The clock is read from time to time, and the
 * monotonic ticker measures the time since the last reading. Immutable.
 *
 * <p>Times are counted in units of the layout (milliseconds or seconds) since its epoch. A position is a time unit and
 * a sequence number.
 *
 * @param floor all usable positions are greater than this one
 * @param lastUnit the last usable time unit
 * @param borrow how many units the time in IDs may be ahead of the clock
 * @param unitNanos the length of a time unit
 * @param anchorNanos the last reading of the clock, in nanoseconds since the epoch
 * @param anchorTicks the ticker's value at that reading
 * @param freshNanos how long after a reading the wall clock must be read again
 */
record SnowflakeClock(
        long floor, long lastUnit, long borrow, long unitNanos, long anchorNanos, long anchorTicks, long freshNanos) {
    private static final long NANOS_PER_MILLI = 1_000_000;
    private static final long READ_WALL_CLOCK_EVERY = Duration.ofMillis(100).toNanos();

    /**
     * Converts the window of a lease, which is the range of times that the store has reserved.
     *
     * @param ticks the ticker's value after the store's answer. So this clock can be behind the store's clock by the
     *     duration of the call, but never ahead of it
     */
    static SnowflakeClock of(WorkerWindow window, SnowflakeOptions options, long ticks) {
        SnowflakeLayout layout = options.layout();
        // Unit 0 is not used. Neither is a unit that an earlier owner of the worker ID may have used in part. For a
        // fixed worker ID, an earlier owner may have issued IDs until a millisecond ago.
        long firstUnit = Math.max(1, options.unitsAt(window.from().minusMillis(1)) + 1);
        return new SnowflakeClock(
                layout.endOf(firstUnit - 1),
                Math.min(layout.lastUnit(), options.unitsAt(window.until())),
                options.borrow().toMillis() / layout.unit().toMillis(),
                layout.unit().toNanos(),
                nanosSinceEpoch(window.storeNow(), options),
                ticks,
                Long.MAX_VALUE);
    }

    private static long nanosSinceEpoch(Instant time, SnowflakeOptions options) {
        return (time.toEpochMilli() - options.epoch().toEpochMilli()) * NANOS_PER_MILLI;
    }

    /**
     * Returns this clock for a generator that follows the wall clock. {@link #following} processes later readings.
     *
     * @param used the latest time unit in which IDs may have been issued. It is in the future after a rollback of the
     *     wall clock
     */
    SnowflakeClock onWallClock(long used) {
        long ahead = Math.max(0, used - units(anchorTicks));
        return new SnowflakeClock(floor, lastUnit, ahead, unitNanos, anchorNanos, anchorTicks, READ_WALL_CLOCK_EVERY);
    }

    /**
     * Returns the clock that follows this one after a renewal. The answer of the renewal contains the store's time.
     * But the store may have read its clock at any moment of the call, so its present time is known only as a range.
     * This clock also has an estimate of the store's time. If the estimate is in that range, the new clock continues
     * from it, so that time does not go back without need. After a rollback of the store's clock, new IDs continue from
     * the last issued time, as in {@link #following}.
     *
     * @param before the ticker's value before the renewal
     * @param ticks the ticker's value after the renewal
     * @param issuedUnit the time unit of the last claimed position
     */
    SnowflakeClock renewed(WorkerWindow window, SnowflakeOptions options, long before, long ticks, long issuedUnit) {
        SnowflakeClock next = of(window, options, ticks);
        long clock = forwardFrom(next.anchorNanos, next.anchorNanos + (ticks - before), ticks);
        long ahead = Math.max(next.borrow, issuedAhead(clock, ticks, issuedUnit));
        return new SnowflakeClock(next.floor, next.lastUnit, ahead, unitNanos, clock, ticks, freshNanos);
    }

    /**
     * Returns this clock after a new reading of the wall clock. After a rollback of the wall clock, new IDs continue
     * from the last issued time. They stay ahead of the wall clock until it has caught up. So callers can still get
     * IDs, and IDs are no further ahead than necessary.
     *
     * @param before the ticker's value before the reading
     * @param ticks the ticker's value after the reading
     * @param issuedUnit the time unit of the last claimed position
     */
    SnowflakeClock following(Instant wall, SnowflakeOptions options, long before, long ticks, long issuedUnit) {
        long read = nanosSinceEpoch(wall, options);
        // The wall clock is read in whole milliseconds.
        long clock = forwardFrom(read, read + NANOS_PER_MILLI - 1 + (ticks - before), ticks);
        long ahead = issuedAhead(clock, ticks, issuedUnit);
        return new SnowflakeClock(floor, lastUnit, ahead, unitNanos, clock, ticks, freshNanos);
    }

    /** Returns how many units the last issued ID is ahead of a new reading of the clock, or 0 if it is not ahead. */
    private long issuedAhead(long clock, long ticks, long issuedUnit) {
        // Waiting callers have claimed positions in units that have not begun. These units do not count.
        long reached = Math.min(issuedUnit, units(ticks) + borrow);
        return Math.max(0, reached - Math.floorDiv(clock, unitNanos));
    }

    /**
     * Returns the present value of this clock, or the nearest value in the given range. The present time of
     * the store's clock or wall clock is certainly in this range.
     */
    private long forwardFrom(long earliest, long latest, long ticks) {
        return Math.max(earliest, Math.min(nanos(ticks), latest));
    }

    private long nanos(long ticks) {
        return anchorNanos + (ticks - anchorTicks);
    }

    /** Whether the last reading of the clock is recent enough. */
    boolean isFresh(long ticks) {
        return ticks - anchorTicks < freshNanos;
    }

    /** The present value of this clock in whole time units since the epoch. */
    long units(long ticks) {
        return Math.floorDiv(nanos(ticks), unitNanos);
    }

    /** Nanoseconds until IDs with the given time unit may be issued; zero or less if they may be issued now. */
    long nanosUntil(long unit, long ticks) {
        return (unit - borrow) * unitNanos - nanos(ticks);
    }
}
