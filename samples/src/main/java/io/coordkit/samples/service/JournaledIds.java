package io.coordkit.samples.service;

import io.coordkit.id.IdGenerator;
import java.time.Duration;
import java.util.Arrays;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import javax.sql.DataSource;

/**
 * IDs that are in the journal before they are used, see {@link IdJournal}. While many IDs are needed, up to 100 are
 * recorded in one commit. Those that are not used within a second are dropped, because IDs can contain their time.
 * Thread-safe.
 */
public final class JournaledIds {
    private static final int MAX_TOGETHER = 100;
    private static final Duration KEPT = Duration.ofSeconds(1);

    private final Supplier<IdGenerator> generator;
    private final IdJournal journal;
    private final LongSupplier nanos;
    private final ReentrantLock lock = new ReentrantLock();
    /** The recorded IDs, from the position {@link #used} on. All fields below are guarded by the lock. */
    private long[] recorded = {};

    private int used;
    private long recordedAt;

    /**
     * @param generator is not called before the first ID is needed
     * @param nanos a monotonic clock
     */
    JournaledIds(Supplier<IdGenerator> generator, IdJournal journal, LongSupplier nanos) {
        this.generator = generator;
        this.journal = journal;
        this.nanos = nanos;
    }

    /** Uses the journal in this database, and creates its table if necessary. */
    public static JournaledIds in(DataSource database, Supplier<IdGenerator> generator) {
        return new JournaledIds(generator, IdJournal.in(database), System::nanoTime);
    }

    /** Returns the next IDs. */
    public long[] next(int count) {
        lock.lock();
        try {
            boolean isBusy = nanos.getAsLong() - recordedAt < KEPT.toNanos();
            if (!isBusy || recorded.length - used < count) {
                record(Math.max(count, isBusy ? Math.min(MAX_TOGETHER, 2 * recorded.length) : 0));
            }
            used += count;
            return Arrays.copyOfRange(recorded, used - count, used);
        } finally {
            lock.unlock();
        }
    }

    private void record(int count) {
        IdGenerator ids = generator.get();
        long[] next = new long[count];
        ids.fill(next);
        journal.record(ids.tag(), next);
        recorded = next;
        used = 0;
        recordedAt = nanos.getAsLong();
    }
}
