package io.coordkit.jdbc.internal.background;

import java.time.Duration;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.IntSupplier;
import java.util.function.LongSupplier;

/**
 * Limits how fast old rows are deleted, so that a large backlog does not slow the transactions. A purge deletes 1.5
 * rows for each row that this process has added since the last purge. So it keeps up with the load. Beyond that, it
 * takes only a twentieth of the time. Thread-safe.
 */
public final class PurgeRateLimit {
    /** The number of rows that one step of a purge deletes at most. */
    public static final int BATCH = 1_000;

    private static final int SPARE_TIME_DIVISOR = 20;
    private static final int INTERVALS_OF_REST = 10;
    private static final Duration LONGEST_REST = Duration.ofMinutes(1);

    private final LongAdder added = new LongAdder();
    private final LongSupplier nanoTime;
    private volatile long restUntil;

    /** Creates a pace for one table. */
    public PurgeRateLimit(LongSupplier nanoTime) {
        this.nanoTime = nanoTime;
        this.restUntil = nanoTime.getAsLong();
    }

    /**
     * The result of a purge.
     *
     * @param isComplete false if old rows may be left
     */
    public record Purged(int rows, boolean isComplete) {}

    /** Records that this process adds a row. */
    public void rowAdded() {
        added.increment();
    }

    /**
     * As {@link #purge}, for a loop with a short interval. After a purge that has found nothing, it does nothing for ten
     * intervals, but at most for a minute. A row that this process adds ends that rest.
     */
    public Purged purgeUnlessIdle(Duration interval, IntSupplier batch) {
        long now = nanoTime.getAsLong();
        if (added.sum() == 0 && now - restUntil < 0) {
            return new Purged(0, true);
        }
        Purged purged = purge(interval, batch);
        long rest = Math.min(INTERVALS_OF_REST * interval.toNanos(), LONGEST_REST.toNanos());
        restUntil = purged.rows() == 0 ? now + rest : now;
        return purged;
    }

    /**
     * Deletes old rows, at least one batch.
     *
     * @param interval the time between two purges while old rows are left. No batch begins after half of it
     * @param batch deletes at most {@link #BATCH} rows, and returns their number
     */
    public Purged purge(Duration interval, IntSupplier batch) {
        long start = nanoTime.getAsLong();
        long owed = added.sumThenReset() * 3 / 2;
        int rows = 0;
        while (true) {
            int deleted = batch.getAsInt();
            rows += deleted;
            long allowed = interval.toNanos() / (rows < owed ? 2 : SPARE_TIME_DIVISOR);
            if (deleted < BATCH || nanoTime.getAsLong() - start >= allowed) {
                return new Purged(rows, deleted < BATCH);
            }
        }
    }
}
