package io.coordkit.id;

import io.coordkit.BackendUnreachableException;
import io.coordkit.id.internal.WorkerReader;
import io.coordkit.id.spi.WorkerRecord;
import io.coordkit.id.spi.WorkerRecords;
import io.coordkit.id.spi.WorkerRecords.Entry;
import io.coordkit.id.spi.WorkerRecords.Records;
import io.coordkit.lock.spi.ClientNames;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Leases worker IDs through records in a store. A worker ID is a part of each ID, and distinguishes the
 * generators that issue IDs at the same time. With each lease, a generator reserves a <em>time window</em>: it may put
 * only times in this window into its IDs.
 *
 * <p><b>The record</b> of a worker ID contains its owner and {@code reservedUntil}. This is the latest time that
 * IDs with this worker ID may contain. A generator extends {@code reservedUntil} by compare-and-set before it uses the
 * new times, so no issued ID contains a later time. The next owner of the worker ID starts right after
 * {@code reservedUntil}. So two owners never use the same time, even if their clocks are wrong or one of them was
 * paused for long.
 *
 * <p><b>The limit.</b> When a generator writes {@code reservedUntil}, the value is at most the store's clock plus the
 * length of the window. If a record is missing, it was never written or the store has lost it. The worker ID may then
 * have been used up to this limit, so its next owner starts after the limit. The limit also helps if a process crashes
 * and restarts again and again. Without the limit, each start would reserve times further in the future. With the
 * limit, the new generator takes another worker ID or waits.
 *
 * <p><b>Expiry.</b> A worker ID is free when the store's clock has passed {@code reservedUntil}. It is free earlier if
 * its owner has released it, or if the owner's session with the store has ended. An owner that renews late keeps the
 * worker ID unless another generator has taken it.
 *
 * <p>Thread-safe.
 */
final class StoredLeases implements WorkerLeaseSource, WorkerReader {
    private static final Duration MIN_WINDOW = Duration.ofMillis(100);
    private static final Duration MAX_WINDOW = Duration.ofHours(1);
    private static final int ATTEMPTS = 200;
    /**
     * A new generator chooses at random among up to this many free worker IDs. So generators that start at the same
     * time rarely choose the same worker ID.
     */
    private static final int SPREAD = 64;

    private static final int MAX_OWNER_LENGTH = 40;
    private static final int RANDOM_DIGITS = 16;

    private final WorkerRecords records;
    private volatile boolean closed;

    StoredLeases(WorkerRecords records) {
        this.records = records;
    }

    @Override
    public WorkerGuarantees guarantees() {
        return records.guarantees();
    }

    @Override
    public WorkerLease acquire(String tag, int workers, Duration window) {
        IdTags.require(tag);
        if (workers < 1) {
            throw new IllegalArgumentException("workers must be at least 1, was " + workers);
        }
        if (window.compareTo(MIN_WINDOW) < 0 || window.compareTo(MAX_WINDOW) > 0) {
            throw new IllegalArgumentException(
                    "window must be between " + MIN_WINDOW + " and " + MAX_WINDOW + ", was " + window);
        }
        String owner = newOwner();
        for (int attempt = 1; attempt <= ATTEMPTS; attempt++) {
            Records read = call(tag, () -> records.readAll(tag, window));
            Candidate free = choose(read, workers, window)
                    .orElseThrow(() -> new IdUnavailableException(tag, allTaken(read, workers), null));
            WorkerRecord own = new WorkerRecord(owner, read.now().plus(window));
            if (call(tag, () -> records.replace(tag, free.worker, free.record, own, read.now(), window))) {
                WorkerWindow first = free.record == null
                        ? firstOfCreated(tag, free.worker, own, window)
                        : new WorkerWindow(read.now(), free.usedUntil.plusMillis(1), own.reservedUntil());
                return new StoredLease(this, records, tag, free.worker, window, owner, first);
            }
        }
        throw new IdUnavailableException(
                tag,
                "no worker number could be leased in " + ATTEMPTS
                        + " attempts: each time another generator took the chosen number first",
                null);
    }

    /**
     * Returns the first window for a record that was just created. Reads the record again, because the store may have
     * raised its time; see {@link WorkerRecords#replace}.
     */
    private WorkerWindow firstOfCreated(String tag, int worker, WorkerRecord own, Duration window) {
        Instant until = call(tag, () -> records.read(tag, worker, window))
                .entry(worker)
                .map(Entry::record)
                .filter(stored -> stored.owner().equals(own.owner()))
                .orElse(own)
                .reservedUntil();
        return new WorkerWindow(until.minus(window), until.plusMillis(1), until);
    }

    /** A free worker ID, and its record in the store if there is one. */
    private record Candidate(int worker, @Nullable WorkerRecord record, Instant usedUntil) {}

    /**
     * Chooses a free worker ID. Numbers with a record are preferred, and among them those that were unused for
     * longest, because they can be used with little or no waiting.
     */
    private static Optional<Candidate> choose(Records read, int workers, Duration window) {
        List<Entry> known = read.entries().stream()
                .filter(entry -> entry.worker() < workers)
                .toList();
        List<Entry> free = known.stream()
                .filter(entry ->
                        !entry.taken() && !entry.usedUntil().isAfter(read.now().plus(window)))
                .sorted(Comparator.comparing(Entry::usedUntil).thenComparingInt(Entry::worker))
                .toList();
        if (!free.isEmpty()) {
            // If few worker IDs are free, this takes the one that was unused for longest. Its last owner may only be
            // paused, and is then least likely to continue.
            Entry entry = free.get(ThreadLocalRandom.current().nextInt(Math.min(1 + free.size() / 4, SPREAD)));
            return Optional.of(new Candidate(entry.worker(), entry.record(), entry.usedUntil()));
        }
        int unknown = workers - known.size();
        if (unknown == 0) {
            return Optional.empty();
        }
        Set<Integer> numbers = known.stream().map(Entry::worker).collect(Collectors.toSet());
        int skip = ThreadLocalRandom.current().nextInt(Math.min(unknown, SPREAD));
        int worker = 0;
        for (; numbers.contains(worker) || skip > 0; worker++) {
            skip -= numbers.contains(worker) ? 0 : 1;
        }
        return Optional.of(new Candidate(worker, null, read.now().plus(window)));
    }

    private String allTaken(Records read, int workers) {
        String soonest = read.entries().stream()
                .filter(entry -> entry.worker() < workers)
                .map(Entry::usedUntil)
                .min(Comparator.naturalOrder())
                .map(until -> ". The first one becomes free at " + until
                        + " if its owner is dead; the store's clock shows " + read.now())
                .orElse("");
        return "all " + workers + " worker numbers are taken in " + guarantees().source() + soonest
                + ". Stop unused generators, or use a layout with more worker bits. Before you change the layout, stop"
                + " all generators of the tag and wait for the time in their setting 'window', because ids of two"
                + " layouts can be equal";
    }

    /** Returns {@code HOST.PID.RANDOM}, so that operators find the process. A long host name loses its beginning. */
    private static String newOwner() {
        String client = ClientNames.next();
        int end = client.lastIndexOf('.') + 1 + RANDOM_DIGITS;
        return client.substring(Math.max(0, end - MAX_OWNER_LENGTH), end);
    }

    @Override
    public List<Entry> entries(String tag, Duration window) {
        return records instanceof WorkerReader reader
                ? reader.entries(tag, window)
                : records.readAll(tag, window).entries();
    }

    boolean isClosed() {
        return closed;
    }

    /** Calls the store. If the store does not answer, the thrown exception names the tag. */
    <T> T call(String tag, Supplier<T> operation) {
        if (closed) {
            throw new IdUnavailableException(tag, "the source of its worker numbers is closed", null);
        }
        try {
            return operation.get();
        } catch (BackendUnreachableException e) {
            throw new IdUnavailableException(tag, "its worker store did not answer: " + e.getMessage(), e);
        }
    }

    @Override
    public void close() {
        if (!closed) {
            closed = true;
            records.close();
        }
    }
}
