package io.coordkit.id.snowflake;

import io.coordkit.ConfigurationException;
import io.coordkit.id.WorkerWindow;
import java.lang.ref.WeakReference;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.WeakHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.LongSupplier;

/**
 * Keeps the last used time and sequence number for each fixed worker ID in this process. Generators with the same
 * tag, worker ID, layout and epoch share one {@link IdPositions} object, so their IDs never repeat. This also holds
 * for a generator that is opened after another one was closed.
 *
 * <p>An {@link IdPositions} object is removed when its generators have been garbage-collected and the clock is later
 * than its last ID. Of the removed objects, only the latest time of an ID is kept. New generators start after that
 * time, even after a clock rollback.
 *
 * <p>The shared instance is static, because independent parts of a program may open generators with the same worker ID.
 * If a second class loader loads this class, IDs can repeat as if there were two processes. Thread-safe.
 */
final class FixedWorkerPositions {
    private static final int FIRST_SWEEP = 1_000;

    static final FixedWorkerPositions OF_THIS_PROCESS = new FixedWorkerPositions();

    private final Map<FixedNumber, List<Entry>> entries = new HashMap<>();
    private final Map<InstantSource, Instant> dropped = new WeakHashMap<>();
    private int sweepAt = FIRST_SWEEP;

    private record FixedNumber(String tag, int worker, InstantSource clock) {}

    /** @param handle an object that all generators with these positions refer to */
    private record Entry(SnowflakeOptions options, IdPositions positions, WeakReference<Handle> handle) {
        boolean hasSameIds(SnowflakeOptions others) {
            return options.layout().equals(others.layout()) && options.epoch().equals(others.epoch());
        }

        Instant lastTime() {
            return options.timeOf(options.layout().units(positions.last()) + 1).minusMillis(1);
        }
    }

    /**
     * Shows whether positions are in use. All generators that use the positions refer to this object. When it has been
     * garbage-collected, the positions can be removed.
     *
     * @param open the number of these generators that are not closed
     */
    record Handle(IdPositions positions, AtomicInteger open) {}

    /**
     * Returns the positions of a worker ID, and creates them if they do not exist.
     *
     * @param window the times that new positions may use
     * @throws ConfigurationException if an open generator uses this worker ID with another layout or epoch
     */
    synchronized Handle positionsOf(
            String tag,
            int worker,
            InstantSource clock,
            WorkerWindow window,
            SnowflakeOptions options,
            LongSupplier ticker) {
        FixedNumber number = new FixedNumber(tag, worker, clock);
        List<Entry> known = entries.getOrDefault(number, List.of());
        known.forEach(entry -> refuseIfOpenWithOtherIds(entry, number, options));
        for (Entry entry : known) {
            if (entry.hasSameIds(options)) {
                Handle handle = entry.handle.get();
                if (handle == null) {
                    return register(number, entry.options, entry.positions);
                }
                handle.open.incrementAndGet();
                return handle;
            }
        }
        if (entries.size() >= sweepAt) {
            sweep();
        }
        SnowflakeClock first = SnowflakeClock.of(window, options, ticker.getAsLong());
        long before = options.unitsAt(dropped.getOrDefault(clock, Instant.EPOCH));
        return register(number, options, new IdPositions(first, options, ticker, clock, before));
    }

    private static void refuseIfOpenWithOtherIds(Entry other, FixedNumber number, SnowflakeOptions options) {
        Handle handle = other.handle.get();
        if (handle != null && handle.open.get() > 0 && !other.hasSameIds(options)) {
            throw new ConfigurationException("Ids '" + number.tag + "': in this process, worker ID " + number.worker
                    + " is in use with layout " + other.options.layout() + " and epoch " + other.options.epoch()
                    + ". With layout " + options.layout() + " and epoch " + options.epoch() + ", IDs could repeat. Use"
                    + " one layout and one epoch for the sequence, or close the other generator first");
        }
    }

    private Handle register(FixedNumber number, SnowflakeOptions options, IdPositions positions) {
        Handle handle = new Handle(positions, new AtomicInteger(1));
        List<Entry> all = entries.computeIfAbsent(number, any -> new ArrayList<>(1));
        all.removeIf(entry -> entry.positions == positions);
        all.add(new Entry(options, positions, new WeakReference<>(handle)));
        return handle;
    }

    private void sweep() {
        entries.forEach((number, all) -> all.removeIf(entry -> {
            boolean over = entry.handle.get() == null && entry.lastTime().isBefore(number.clock.instant());
            if (over) {
                dropped.merge(number.clock, entry.lastTime(), (a, b) -> a.isAfter(b) ? a : b);
            }
            return over;
        }));
        entries.values().removeIf(List::isEmpty);
        sweepAt = Math.max(FIRST_SWEEP, 2 * entries.size());
    }

    /** The number of worker IDs that have positions. */
    synchronized int size() {
        return entries.size();
    }
}
