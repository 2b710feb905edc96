package io.coordkit.testkit.id;

import io.coordkit.id.IdTags;
import io.coordkit.id.WorkerGuarantee;
import io.coordkit.id.WorkerGuarantees;
import io.coordkit.id.spi.WorkerRecord;
import io.coordkit.id.spi.WorkerRecords;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * Keeps the records of worker IDs in memory. A worker ID tells the generators of snowflake IDs apart. The store
 * uses the clock that it is given. It is the reference implementation for {@link WorkerLeaseContract}, and simulations
 * of several generators share it.
 *
 * <p>Thread-safe.
 */
public class MemoryWorkers implements WorkerRecords {
    private final Map<String, Map<Integer, WorkerRecord>> store = new ConcurrentHashMap<>();
    private final InstantSource clock;

    /** Creates an empty store that uses the given clock. */
    public MemoryWorkers(InstantSource clock) {
        this.clock = clock;
    }

    @Override
    public WorkerGuarantees guarantees() {
        String always = "while the process lives";
        return new WorkerGuarantees(
                "memory",
                Map.of(
                        WorkerGuarantee.EXCLUSIVE, always,
                        WorkerGuarantee.ZOMBIE_SAFE, always,
                        WorkerGuarantee.RESTART_SAFE, always,
                        WorkerGuarantee.STORE_CLOCK, always,
                        WorkerGuarantee.SURVIVES_DATA_LOSS, "if the clock is not behind its time before the loss"));
    }

    @Override
    public Records readAll(String tag, Duration window) {
        Instant now = now();
        return new Records(
                now,
                records(tag).entrySet().stream()
                        .map(entry -> entry(entry.getKey(), entry.getValue(), now))
                        .toList());
    }

    @Override
    public Records read(String tag, int worker, Duration window) {
        Instant now = now();
        WorkerRecord record = records(tag).get(worker);
        return new Records(now, record == null ? List.of() : List.of(entry(worker, record, now)));
    }

    /**
     * Returns the record and the state of its owner at the given time. The state says whether the owner counts as
     * alive, and which is the latest timestamp that the owner's IDs may contain.
     */
    protected Entry entry(int worker, WorkerRecord record, Instant now) {
        boolean taken = !record.owner().equals(WorkerRecord.NOBODY) && !now.isAfter(record.reservedUntil());
        return new Entry(worker, record, taken, record.reservedUntil());
    }

    @Override
    public boolean replace(
            String tag,
            int worker,
            @Nullable WorkerRecord expected,
            WorkerRecord next,
            Instant readAt,
            Duration window) {
        if (now().isBefore(readAt)) {
            return false;
        }
        if (expected == null) {
            return records(tag).putIfAbsent(worker, next) == null;
        }
        return records(tag).replace(worker, expected, next);
    }

    /** Deletes the record of a worker ID, as if the store had lost it. */
    public void forget(String tag, int worker) {
        records(tag).remove(worker);
    }

    /** Deletes all records, as if the store had lost its data. */
    public void forgetAll() {
        store.clear();
    }

    private Map<Integer, WorkerRecord> records(String tag) {
        return store.computeIfAbsent(IdTags.require(tag), any -> new ConcurrentHashMap<>());
    }

    private Instant now() {
        return clock.instant().truncatedTo(ChronoUnit.MILLIS);
    }

    @Override
    public void close() {}
}
