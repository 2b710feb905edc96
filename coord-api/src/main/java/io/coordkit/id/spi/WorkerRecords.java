package io.coordkit.id.spi;

import io.coordkit.id.WorkerGuarantees;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Reads and writes the records of worker IDs in one store. A worker ID is a part of each snowflake ID, and
 * distinguishes the generators that run at the same time. To support another store, implement only this interface.
 * {@link io.coordkit.id.WorkerLeases#on} adds the rules for leases, which are the same for all stores.
 *
 * <p>Implementations are thread-safe and may block. They throw {@link io.coordkit.BackendUnreachableException} when the
 * store does not answer.
 */
public interface WorkerRecords extends AutoCloseable {

    /** Returns what this store can guarantee. */
    WorkerGuarantees guarantees();

    /** Reads all records of a tag and the store's clock. */
    Records readAll(String tag, Duration window);

    /** Reads the record of one worker ID, if it exists, and the store's clock. */
    Records read(String tag, int worker, Duration window);

    /**
     * Writes {@code next} if the stored record equals {@code expected}. If {@code expected} is null, writes
     * {@code next} only if there is no record. Writes nothing if the store's clock is earlier than {@code readAt},
     * because this clock has then gone back since the record was read. A repeated call is safe and does nothing.
     *
     * <p>Some stores can lose records while they run. Then another generator may have used the worker ID since the
     * read, and its record may be gone again. So when such a store creates a record, it adds the time that has passed
     * since {@code readAt} to the record's {@code reservedUntil}. The new owner uses only times after the stored one.
     *
     * @param window how long a worker ID stays taken after its owner has died; needed by stores that track owners by
     *     their own sessions
     * @return whether the record was written
     */
    boolean replace(
            String tag,
            int worker,
            @Nullable WorkerRecord expected,
            WorkerRecord next,
            Instant readAt,
            Duration window);

    /** Closes everything that this object opened itself. Idempotent. */
    @Override
    void close();

    /**
     * The result of a read.
     *
     * @param now the store's clock at the time of the read, in whole milliseconds
     */
    record Records(Instant now, List<Entry> entries) {
        public Records {
            entries = List.copyOf(entries);
        }

        /** The entry of one worker ID, if it exists. */
        public Optional<Entry> entry(int worker) {
            return entries.stream().filter(entry -> entry.worker() == worker).findFirst();
        }
    }

    /**
     * The record of one worker ID, and what the store knows about its owner.
     *
     * @param record the record as stored
     * @param taken true if the store regards the owner as alive
     * @param usedUntil the latest timestamp that issued IDs with this worker ID may contain. It is later than
     *     {@code reservedUntil} in the record if the store may have lost a newer record
     */
    record Entry(int worker, WorkerRecord record, boolean taken, Instant usedUntil) {}
}
