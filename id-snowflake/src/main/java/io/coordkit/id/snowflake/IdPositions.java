package io.coordkit.id.snowflake;

import io.coordkit.id.WorkerWindow;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Hands out the positions of one worker ID. A position is an ID without the worker ID: a time, counted in units
 * of the layout (milliseconds or seconds), and a sequence number. Each position is claimed only once. Generators with
 * the same fixed worker ID share one instance, see {@link FixedWorkerPositions}.
 *
 * <p>An atomic number holds the last claimed position. Each claim changes it with one compare-and-set.
 *
 * <p><b>The queue.</b> When all positions of the current time unit are claimed, a caller claims a position in a later
 * unit and waits until that unit begins. So callers are served in the order of their calls. Callers can claim positions
 * up to one second ahead, or one unit if that is longer. If a caller gives up, its position becomes available again,
 * unless a later one has been claimed.
 *
 * <p>Thread-safe.
 */
final class IdPositions {
    /** The result if no position is available. */
    static final long NONE = -1;

    /**
     * The value of {@link #last} after {@link #end}. Read as a position, its time is later than all times that fit into
     * an ID, so {@link #claim} finds no next position. So the fast path needs no extra check, and only waiting callers
     * compare with this value.
     */
    private static final long ENDED = Long.MAX_VALUE - 1;

    private static final Duration CATCH_UP = Duration.ofMillis(100);
    private static final Duration MAX_QUEUE = Duration.ofSeconds(1);

    private final AtomicLong last = new AtomicLong();
    /** The latest time unit in which a caller has claimed a position before the unit began. */
    private final AtomicLong queuedUnit = new AtomicLong(NONE);
    /**
     * Callers that woke up late also use the time units that have passed meanwhile, up to this unit. If a thread reads
     * an old value, callers only get fewer IDs per second.
     */
    private volatile long backlogEnd;

    private volatile SnowflakeClock clock;

    private final SnowflakeOptions options;
    private final SnowflakeLayout layout;
    private final LongSupplier ticker;
    private final @Nullable InstantSource wallClock;
    private final long catchUpUnits;
    private final long queueUnits;
    private final long randomStarts;

    /**
     * Creates the positions of a worker ID that is leased from a store. Call {@link #renewed} after each renewal.
     */
    IdPositions(SnowflakeClock first, SnowflakeOptions options, LongSupplier ticker) {
        this(first, options, ticker, null);
    }

    /**
     * Creates the positions of a fixed worker ID, which follow the wall clock.
     *
     * @param used the latest time unit in which IDs may have been issued
     */
    IdPositions(
            SnowflakeClock first, SnowflakeOptions options, LongSupplier ticker, InstantSource wallClock, long used) {
        this(first.onWallClock(used), options, ticker, wallClock);
        if (clock.borrow() > 0) {
            last.set(layout.endOf(used));
        }
    }

    private IdPositions(
            SnowflakeClock first, SnowflakeOptions options, LongSupplier ticker, @Nullable InstantSource wallClock) {
        this.clock = first;
        this.options = options;
        this.layout = options.layout();
        this.ticker = ticker;
        this.wallClock = wallClock;
        this.catchUpUnits = unitsIn(CATCH_UP);
        this.queueUnits = unitsIn(MAX_QUEUE);
        this.randomStarts = 1L << (layout.sequenceBits() - 1);
    }

    private long unitsIn(Duration time) {
        return Math.max(1, time.toMillis() / layout.unit().toMillis());
    }

    SnowflakeClock clock() {
        return clock;
    }

    /** The last claimed position, or 0. */
    long last() {
        return last.get();
    }

    boolean hasEnded() {
        return last.get() == ENDED;
    }

    /** Ends all claims. Returns the last claimed position, or {@link #NONE} if this method was called before. */
    long end() {
        long before = last.getAndSet(ENDED);
        return before == ENDED ? NONE : before;
    }

    /**
     * Uses the new time window after a renewal of the lease.
     *
     * @param before the ticker's value before the renewal
     */
    void renewed(WorkerWindow next, long before) {
        clock = clock.renewed(next, options, before, ticker.getAsLong(), layout.units(last.get()));
    }

    /**
     * Reads the wall clock if the last reading is too old. Several threads can do this at the same time, because the
     * result of each is valid.
     */
    void followWallClock() {
        SnowflakeClock current = clock;
        long before = ticker.getAsLong();
        if (wallClock != null && !current.isFresh(before)) {
            Instant wall = wallClock.instant();
            clock = current.following(wall, options, before, ticker.getAsLong(), layout.units(last.get()));
        }
    }

    /**
     * Claims up to {@code wanted} consecutive positions in one time unit.
     *
     * @param above the claimed positions are greater than this one
     * @return the first claimed position, or {@link #NONE} if none is available now
     */
    long claim(int wanted, long above) {
        while (true) {
            SnowflakeClock current = clock;
            long issued = last.get();
            long first = next(issued, above, current, 0);
            if (first == NONE || last.compareAndSet(issued, layout.lastOf(first, wanted))) {
                return first;
            }
        }
    }

    /**
     * As {@link #claim}, but can also claim positions in a time unit that has not begun. {@link #nanosUntil} then
     * returns how long the caller must wait.
     */
    long claimAhead(int wanted, long above) {
        while (true) {
            SnowflakeClock current = clock;
            long issued = last.get();
            long first = next(issued, above, current, 0);
            if (first == NONE) {
                first = next(issued, above, current, queueUnits);
                if (first == NONE) {
                    return NONE;
                }
                // Set before other callers can see the claim, because they must then wait for this unit too.
                queuedUnit.accumulateAndGet(layout.units(first), Math::max);
            }
            if (last.compareAndSet(issued, layout.lastOf(first, wanted))) {
                return first;
            }
        }
    }

    /** Makes positions from {@link #claimAhead} available again, unless later ones have been claimed. */
    void giveBack(long first, int wanted) {
        last.compareAndSet(layout.lastOf(first, wanted), first - 1);
    }

    /** Whether a position greater than {@code above} is available now. */
    boolean isAvailable(long above) {
        return next(last.get(), above, clock, 0) != NONE;
    }

    /** Nanoseconds until an ID with a claimed position may be issued; zero or less if it may be issued now. */
    long nanosUntil(long position) {
        long unit = layout.units(position);
        return unit > queuedUnit.get() ? 0 : clock.nanosUntil(unit, ticker.getAsLong());
    }

    /**
     * Records that a caller has waited, and may have woken up late. The next callers then also use the time units that
     * have passed since.
     */
    void recordWait() {
        backlogEnd = clock.units(ticker.getAsLong());
    }

    /** The number of time units ahead of the clock in which positions greater than {@code above} can be claimed. */
    long queueAbove(long above) {
        return Math.max(above, clock.floor()) > last.get() ? 0 : queueUnits;
    }

    /**
     * Returns the position that the next claim gets, without claiming it. This is the one right after the last claimed
     * position or, if the clock has moved on, one in the current time unit. Returns {@link #NONE} if no position can be
     * claimed now.
     *
     * @param issued the last claimed position
     * @param above a position that the user of the generator has chosen; the result is greater
     * @param ahead how many time units ahead of the clock the result may be; 0 if it must be usable at once
     */
    private long next(long issued, long above, SnowflakeClock current, long ahead) {
        long ticks = ticker.getAsLong();
        if (!current.isFresh(ticks)) {
            return NONE;
        }
        long before = Math.max(issued, Math.max(above, current.floor()));
        long units = current.units(ticks);
        long beforeUnits = layout.units(before);
        boolean full = layout.endsUnit(before);
        long first;
        if (units <= beforeUnits) {
            long due = units + current.borrow();
            // The unit of the last position can be later than the clock for two reasons. If the clock went back, the
            // unit had already begun, and the rest of it may be used at once. If callers have claimed positions ahead
            // of time, the unit has not begun, and this caller must wait for it too.
            boolean early = full ? beforeUnits >= due : beforeUnits > due && beforeUnits <= queuedUnit.get();
            if (early && (before != issued || layout.units(before + 1) > due + ahead)) {
                return NONE;
            }
            first = before + 1;
        } else if (before == issued && units - beforeUnits <= catchUpUnits && (full || beforeUnits < backlogEnd)) {
            if (full) {
                backlogEnd = units;
            }
            first = before + 1;
        } else {
            first = layout.position(units, ThreadLocalRandom.current().nextLong(randomStarts));
        }
        return layout.units(first) <= current.lastUnit() ? first : NONE;
    }
}
