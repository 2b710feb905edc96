package io.coordkit.jdbc.internal.background;

import io.coordkit.internal.concurrent.Threads;
import io.coordkit.internal.logging.LogText;
import java.time.Duration;
import java.util.Collection;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.IntSupplier;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Deletes the old rows of one table in batches. The rate is limited, so that a large backlog does not slow the
 * application. A run deletes 1.5 rows for each row that this process has added since the last run, and so keeps up with
 * the load. Beyond that, it takes only a twentieth of the time. Thread-safe.
 */
public final class Purge {
    /** The number of rows that one batch deletes at most. */
    public static final int BATCH = 1_000;

    private static final Logger log = LoggerFactory.getLogger(Purge.class);
    private static final int SPARE_TIME_DIVISOR = 20;
    private static final int INTERVALS_OF_REST = 10;
    private static final Duration MAX_REST = Duration.ofMinutes(1);
    private static final Duration PAUSE_IN_BACKLOG = Duration.ofSeconds(1);

    private final String rows;
    private final LongSupplier nanoTime;
    private final IntSupplier batch;
    private final LongAdder added = new LongAdder();
    private volatile long restUntil;
    private volatile boolean isFailing;

    /**
     * @param rows names the rows at the beginning of log messages
     * @param batch deletes at most {@link #BATCH} rows, and returns their number
     */
    public Purge(String rows, LongSupplier nanoTime, IntSupplier batch) {
        this.rows = rows;
        this.nanoTime = nanoTime;
        this.batch = batch;
        this.restUntil = nanoTime.getAsLong();
    }

    private record Run(int deleted, boolean hasBacklog) {}

    /** Returns a loop that runs only these purges. It is not started yet. */
    public static BackgroundLoop loop(Threads threads, String name, Duration interval, Collection<Purge> purges) {
        return new BackgroundLoop(
                threads, name, "A purge failed", interval, loop -> purges.forEach(each -> each.runIn(loop)));
    }

    /** Records that this process adds rows. An estimate that is too high only speeds up the purge. */
    public void added(int count) {
        added.add(count);
    }

    /**
     * Runs as a task of a loop with a long interval, and ends if that loop stops. If old rows are left, wakes the loop
     * after a second. Throws nothing, and warns only of the first failure of a series.
     *
     * @return whether the purge needs that next run
     */
    public boolean runIn(BackgroundLoop loop) {
        long start = nanoTime.getAsLong();
        if (isFailing && start - restUntil < 0) {
            return false;
        }
        try {
            Run run = run(PAUSE_IN_BACKLOG, () -> loop.isStopped() ? 0 : batch.getAsInt());
            isFailing = false;
            if (run.hasBacklog()) {
                loop.wakeIn(PAUSE_IN_BACKLOG);
            }
            return run.hasBacklog();
        } catch (RuntimeException | Error e) { // the loop's other tasks must still run
            if (!isFailing && !loop.isStopped()) {
                log.warn("{} could not be deleted: {}. Coordkit keeps trying", rows, LogText.brief(e));
                log.debug("{}: the failure of the purge", rows, e);
            }
            // A database that hangs must leave the loop's time to the purges of other databases.
            long now = nanoTime.getAsLong();
            restUntil = now + Math.min((now - start) * SPARE_TIME_DIVISOR, MAX_REST.toNanos());
            isFailing = true;
            return false;
        }
    }

    /**
     * Runs as part of a frequent poll, which also handles its failures. After a run that has found nothing, the purge
     * rests for ten intervals, but at most for a minute. A row that this process adds ends that rest.
     */
    public void runUnlessIdle(Duration interval) {
        long now = nanoTime.getAsLong();
        if (added.sum() > 0 || now - restUntil >= 0) {
            long rest = Math.min(INTERVALS_OF_REST * interval.toNanos(), MAX_REST.toNanos());
            restUntil = run(interval, batch).deleted() == 0 ? now + rest : now;
        }
    }

    /** Deletes at least one batch. No batch begins after half of the interval. */
    private Run run(Duration interval, IntSupplier nextBatch) {
        long start = nanoTime.getAsLong();
        long owed = added.sumThenReset() * 3 / 2;
        int all = 0;
        while (true) {
            int deleted = nextBatch.getAsInt();
            all += deleted;
            long allowed = interval.toNanos() / (all < owed ? 2 : SPARE_TIME_DIVISOR);
            if (deleted < BATCH || nanoTime.getAsLong() - start >= allowed) {
                if (all > 0) {
                    log.debug("{}: {} were deleted", rows, all);
                }
                return new Run(all, deleted >= BATCH);
            }
        }
    }
}
