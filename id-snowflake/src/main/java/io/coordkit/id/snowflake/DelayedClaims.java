package io.coordkit.id.snowflake;

import io.coordkit.CoordException.Kind;
import io.coordkit.id.IdUnavailableException;
import io.coordkit.internal.logging.LogText;
import java.time.Duration;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Claims positions for callers that have to wait, either for the next time unit or for a renewal of the worker ID's
 * lease. A position is the time and the sequence number of an ID. Thread-safe.
 */
final class DelayedClaims {
    private static final Logger log = LoggerFactory.getLogger(DelayedClaims.class);
    private static final long RECHECK_NANOS = 1_000_000;

    private final String tag;
    private final int worker;
    private final SnowflakeOptions options;
    private final SnowflakeLayout layout;
    private final Duration maxWait;
    private final IdPositions positions;
    private final LeaseState lease;
    private final LongSupplier ticker;
    private final ClockWait clockWait;

    /** What waiting callers must know about the lease of the worker ID. */
    interface LeaseState {
        /** Throws an {@link IdUnavailableException} if the worker ID is lost or the generator is closed. */
        void requireUsable();

        /** The error of the latest renewal, or null if it succeeded. */
        @Nullable
        IdUnavailableException renewalFailure();
    }

    DelayedClaims(
            String tag,
            int worker,
            SnowflakeOptions options,
            IdPositions positions,
            LeaseState lease,
            LongSupplier ticker,
            ClockWait clockWait) {
        this.tag = tag;
        this.worker = worker;
        this.options = options;
        this.layout = options.layout();
        this.maxWait = options.patience().plus(layout.unit());
        this.positions = positions;
        this.lease = lease;
        this.ticker = ticker;
        this.clockWait = clockWait;
    }

    /**
     * Waits until the first ID can be issued. The limit is the maximum wait plus two windows. The store may have
     * reserved the whole next window for an earlier owner of the worker ID. This generator then needs a renewal,
     * for which the second window leaves enough time. Until then, failed renewals are retried and not reported.
     */
    void awaitFirst() {
        explainLongWait();
        Duration twoWindows = options.window().multipliedBy(2);
        Duration renewalWithin = twoWindows.compareTo(maxWait) < 0 ? maxWait : twoWindows;
        clockWait.until(new PositionAvailable(0, 0, renewalWithin, renewalWithin), maxWait.plus(twoWindows));
    }

    /** Without this line, the start of the application looks like a hang. */
    private void explainLongWait() {
        lease.requireUsable();
        SnowflakeClock clock = positions.clock();
        Duration wait = Duration.ofNanos(clock.nanosUntil(neededUnit(clock, 0), ticker.getAsLong()));
        if (wait.compareTo(layout.unit().plusSeconds(1)) > 0) {
            log.info(
                    "IDs '{}': the first ID waits {} s, until no earlier owner of worker ID {} can issue IDs any more."
                            + " This is normal for a worker ID that the store has not seen before. The setting"
                            + " coordkit.ids.{}.window determines the wait",
                    tag,
                    Math.round(wait.toMillis() / 1000.0),
                    worker,
                    tag);
        }
    }

    /** As {@link IdPositions#claim}, but waits if no position is available now. */
    long claim(int wanted, long above) {
        while (true) {
            positions.followWallClock();
            long first = positions.claimAhead(wanted, above);
            if (first != IdPositions.NONE) {
                awaitTimeOf(first, wanted);
                return first;
            }
            clockWait.until(
                    new PositionAvailable(above, positions.queueAbove(above), options.window(), Duration.ZERO),
                    maxWait);
        }
    }

    /**
     * Waits until the time of the claimed positions begins. This wait can take long if many callers wait, so the
     * maximum wait begins only when that time should have begun.
     */
    private void awaitTimeOf(long first, int wanted) {
        TimeReached timeReached = new TimeReached(first);
        long left = timeReached.nanosLeft();
        if (left > 0) {
            try {
                clockWait.until(timeReached, maxWait, left);
            } catch (IdUnavailableException e) {
                positions.giveBack(first, wanted);
                throw e;
            }
            positions.recordWait();
        }
    }

    /** Throws an {@link IdUnavailableException} if the time of the next ID is not reserved. Does not wait. */
    void requireReservedTime() {
        SnowflakeClock clock = positions.clock();
        long needed = neededUnit(clock, 0);
        requireInLayout(needed);
        if (needed > clock.lastUnit()) {
            throw windowEnded(clock, "is not renewed yet. Check the worker store, and its clock", null);
        }
    }

    private void requireInLayout(long needed) {
        if (needed > layout.lastUnit()) {
            lease.requireUsable(); // positions that have just ended also look used up
            throw new IdUnavailableException(
                    Kind.NOT_CONFIGURED,
                    tag,
                    "the layout " + layout + " has no timestamps left: it has ids only until "
                            + options.expiresAt() + ". Do not change the epoch, because ids would repeat. Use a new"
                            + " name (tag) for the ids, and a layout with more bits for the time",
                    null);
        }
    }

    private IdUnavailableException windowEnded(SnowflakeClock clock, String why, @Nullable Throwable cause) {
        return new IdUnavailableException(
                tag,
                "the window reserved for worker number " + worker + " ended at " + options.timeOf(clock.lastUnit())
                        + ", and " + why,
                cause);
    }

    /** The time unit of the next ID. */
    private long neededUnit(SnowflakeClock clock, long above) {
        long next = Math.max(Math.max(positions.last(), above), clock.floor()) + 1;
        return Math.max(layout.units(next), clock.units(ticker.getAsLong()));
    }

    /** Holds when the time in a claimed position has begun. */
    private final class TimeReached implements ClockWait.Condition {
        private final long position;

        TimeReached(long position) {
            this.position = position;
        }

        @Override
        public long nanosLeft() {
            lease.requireUsable();
            return positions.nanosUntil(position);
        }

        @Override
        public String name() {
            return "the next time unit";
        }
    }

    /** Holds when the next position may be available, because the clock has advanced or the lease was renewed. */
    private final class PositionAvailable implements ClockWait.Condition {
        private final long above;
        private final long queue;
        private final Duration renewalWithin;
        private final Duration failuresIgnoredFor;
        private final long started = ticker.getAsLong();
        private final long goal;

        /**
         * @param above the position must be greater than this one
         * @param queue how many time units ahead of the clock positions can be claimed
         * @param renewalWithin the maximum wait for a renewal after the reserved time window has ended
         * @param failuresIgnoredFor how long this wait continues although the latest renewal has failed
         */
        PositionAvailable(long above, long queue, Duration renewalWithin, Duration failuresIgnoredFor) {
            this.above = above;
            this.queue = queue;
            this.renewalWithin = renewalWithin;
            this.failuresIgnoredFor = failuresIgnoredFor;
            this.goal = neededUnit(positions.clock(), above);
        }

        @Override
        public long nanosLeft() {
            lease.requireUsable();
            positions.followWallClock();
            if (positions.isAvailable(above)) {
                return 0;
            }
            SnowflakeClock clock = positions.clock();
            long needed = neededUnit(clock, above);
            requireInLayout(needed);
            if (needed <= clock.lastUnit()) {
                // When this time has come, other callers may have claimed the position first. This caller then waits
                // again, and its maximum wait begins again.
                return clock.nanosUntil(goal - queue, ticker.getAsLong());
            }
            long waited = ticker.getAsLong() - started;
            IdUnavailableException failure = lease.renewalFailure();
            if (failure != null && waited >= failuresIgnoredFor.toNanos()) {
                throw windowEnded(clock, "the latest renewal failed: " + failure.getMessage(), failure);
            }
            if (waited > renewalWithin.toNanos()) {
                throw windowEnded(clock, "no renewal came within " + LogText.duration(renewalWithin), null);
            }
            return RECHECK_NANOS;
        }

        @Override
        public String name() {
            return needsRenewal() ? "a renewal" : "the next time unit";
        }

        @Override
        public String whyLate(Duration left) {
            return needsRenewal()
                    ? "The lease of worker ID " + worker
                            + " has run out. Check that the worker store is up and not too slow"
                    : ClockWait.Condition.super.whyLate(left);
        }

        private boolean needsRenewal() {
            SnowflakeClock clock = positions.clock();
            return neededUnit(clock, above) > clock.lastUnit();
        }
    }
}
