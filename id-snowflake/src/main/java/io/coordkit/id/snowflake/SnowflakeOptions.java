package io.coordkit.id.snowflake;

import io.coordkit.ConfigurationException;
import io.coordkit.config.internal.SnowflakeSetting;
import io.coordkit.id.IdRange;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;

/**
 * The options of a Snowflake ID generator ({@link SnowflakeIds}). All generators with the same sequence name
 * ({@code tag}) must use the same layout, epoch and window. Never change the layout or the epoch while old IDs exist.
 * With another layout or a later epoch, new IDs can collide with old ones. Immutable.
 *
 * @param layout the fields of an ID and their widths in bits; default {@link SnowflakeLayout#DEFAULT}, 41/10/12
 * @param epoch the instant from which IDs count their time, in whole units of the layout; default 2024-01-01T00:00:00Z.
 *     With this epoch, layout 41/10/12 lasts until September 2093
 * @param patience the maximum wait if the clock stalls or the renewal of the worker ID is late; 1 ms to 1 h, default
 *     1 s. After this time and one time unit of the layout, callers get an exception. If callers queue because all IDs
 *     of a time unit are used, each caller's timeout is counted only from the time when its ID should have been
 *     available
 * @param borrow how far the timestamp in IDs may run ahead of the clock in a burst; 0 to 1 h, default 0. The timestamp
 *     in IDs never exceeds the reserved window. Requires a worker store
 * @param window how far ahead the worker store reserves timestamps for a generator; 100 ms to 1 h, default 10 s. The
 *     reservation is renewed every quarter of the window, so the store can be down for three quarters of it without an
 *     effect. If a generator dies, its worker ID is free again after one window. The first owner of a new worker ID
 *     must wait for one window before it can issue IDs
 * @param horizon the minimum time for which the layout must still have IDs when a generator starts; default 365 days.
 *     Otherwise the generator fails at startup
 */
public record SnowflakeOptions(
        SnowflakeLayout layout, Instant epoch, Duration patience, Duration borrow, Duration window, Duration horizon) {

    /** Layout 41/10/12, epoch 2024-01-01T00:00:00Z, patience 1 s, borrow 0, window 10 s, horizon 365 days. */
    public static final SnowflakeOptions DEFAULTS = new SnowflakeOptions(
            SnowflakeLayout.parse(SnowflakeSetting.LAYOUT.byDefault()),
            Instant.parse(SnowflakeSetting.EPOCH.byDefault()),
            SnowflakeSetting.PATIENCE.byDefault(),
            SnowflakeSetting.BORROW.byDefault(),
            SnowflakeSetting.WINDOW.byDefault(),
            SnowflakeSetting.HORIZON.byDefault());

    public SnowflakeOptions {
        if (epoch.isBefore(Instant.EPOCH)
                || epoch.toEpochMilli() % layout.unit().toMillis() != 0
                || !epoch.equals(epoch.truncatedTo(ChronoUnit.MILLIS))) {
            throw new IllegalArgumentException(
                    "epoch must be a multiple of " + layout.unit() + " after " + Instant.EPOCH + ", was " + epoch);
        }
        SnowflakeSetting.PATIENCE.check(patience);
        SnowflakeSetting.BORROW.check(borrow);
        SnowflakeSetting.WINDOW.check(window);
        SnowflakeSetting.HORIZON.check(horizon);
    }

    /** Returns these options with another {@code layout}. */
    public SnowflakeOptions withLayout(SnowflakeLayout newLayout) {
        return new SnowflakeOptions(newLayout, epoch, patience, borrow, window, horizon);
    }

    /** Returns these options with another {@code epoch}. */
    public SnowflakeOptions withEpoch(Instant newEpoch) {
        return new SnowflakeOptions(layout, newEpoch, patience, borrow, window, horizon);
    }

    /** Returns these options with another {@code patience}. */
    public SnowflakeOptions withPatience(Duration newPatience) {
        return new SnowflakeOptions(layout, epoch, newPatience, borrow, window, horizon);
    }

    /** Returns these options with another {@code borrow}. */
    public SnowflakeOptions withBorrow(Duration newBorrow) {
        return new SnowflakeOptions(layout, epoch, patience, newBorrow, window, horizon);
    }

    /** Returns these options with another {@code window}. */
    public SnowflakeOptions withWindow(Duration newWindow) {
        return new SnowflakeOptions(layout, epoch, patience, borrow, newWindow, horizon);
    }

    /** Returns these options with another {@code horizon}. */
    public SnowflakeOptions withHorizon(Duration newHorizon) {
        return new SnowflakeOptions(layout, epoch, patience, borrow, window, newHorizon);
    }

    /** The time at which the layout's bits for the time are used up. From then on, no IDs can be issued. */
    public Instant expiresAt() {
        return timeOf(layout.lastUnit() + 1);
    }

    /**
     * Returns the fields of an ID.
     *
     * @throws IllegalArgumentException if the ID does not fit the layout
     */
    public SnowflakeId inspect(long id) {
        if (id < 1 || layout.unitsOfId(id) > layout.lastUnit()) {
            throw new IllegalArgumentException(id + " is not an id of the layout " + layout);
        }
        int worker = layout.workerOfId(id);
        return new SnowflakeId(
                timeOf(layout.unitsOfId(id)),
                worker >> layout.machineBits(),
                worker & (1 << layout.machineBits()) - 1,
                id & layout.sequenceMask());
    }

    /**
     * Returns the range of all IDs with a time from {@code from} (inclusive) to {@code to} (exclusive). A query can use
     * it to select rows by time with {@code WHERE id >= ? AND id < ?}, so the table needs no index on a time column.
     *
     * @throws IllegalArgumentException if no ID can have such a time
     */
    public IdRange rangeOf(Instant from, Instant to) {
        long first = Math.max(1, firstIdAt(from));
        long end = firstIdAt(to);
        if (end <= first) {
            throw new IllegalArgumentException("No id of this epoch and layout can be from [" + from + ", " + to + ")");
        }
        return new IdRange(first, end);
    }

    private long firstIdAt(Instant time) {
        long units = time.isBefore(epoch) ? 0 : unitsAt(time.plus(layout.unit()).minusNanos(1));
        if (units <= layout.lastUnit()) {
            return layout.id(layout.position(units, 0), 0);
        }
        // One more than the last ID, if that number fits into 63 bits.
        int bits = layout.timeBits() + layout.workerBits() + layout.sequenceBits();
        return bits == Long.SIZE - 1 ? Long.MAX_VALUE : 1L << bits;
    }

    /**
     * Converts an instant to the time that IDs contain, which is the number of time units since the epoch. Returns -1
     * for instants before the epoch, and the last unit plus 1 for instants after the last ID.
     */
    long unitsAt(Instant time) {
        if (time.isBefore(epoch)) {
            return -1;
        }
        if (!time.isBefore(expiresAt())) {
            return layout.lastUnit() + 1;
        }
        return (time.toEpochMilli() - epoch.toEpochMilli()) / layout.unit().toMillis();
    }

    Instant timeOf(long units) {
        return epoch.plusMillis(layout.unit().toMillis() * units);
    }

    /** Checks that IDs can be issued now and will last for the configured {@code horizon}. */
    void requireTime(Instant now) {
        // Unit 0 is not used: worker 0 would issue the ID 0 in it.
        if (unitsAt(now) < 1) {
            throw new ConfigurationException("The clock says " + now + ", which is not after the epoch " + epoch
                    + " of these ids. Correct the clock or set an earlier epoch");
        }
        if (!now.isBefore(expiresAt())) {
            throw new ConfigurationException("The clock says " + now + ", but the layout " + layout
                    + " with the epoch " + epoch + " has ids only until " + expiresAt()
                    + ". Correct the clock, or use a new name (tag) for the ids, with a later epoch");
        }
        if (!now.plus(horizon).isBefore(expiresAt())) {
            throw new ConfigurationException("The layout " + layout + " with the epoch " + epoch
                    + " has ids only until " + expiresAt() + ", which is less than the horizon of " + horizon
                    + " away. Use a new tag and a layout with more bits for the time, or set a shorter horizon");
        }
    }
}
