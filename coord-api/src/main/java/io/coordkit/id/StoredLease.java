package io.coordkit.id;

import io.coordkit.id.spi.WorkerRecord;
import io.coordkit.id.spi.WorkerRecords;
import io.coordkit.id.spi.WorkerRecords.Entry;
import io.coordkit.id.spi.WorkerRecords.Records;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The lease of one worker ID. {@link StoredLeases} describes the protocol. */
final class StoredLease implements WorkerLease {
    private static final Logger log = LoggerFactory.getLogger(StoredLease.class);
    private static final int ATTEMPTS = 10;

    private final StoredLeases source;
    private final WorkerRecords records;
    private final String tag;
    private final int worker;
    private final Duration length;
    private final String owner;
    private volatile WorkerWindow window;
    /**
     * The earliest time that this owner may put into an ID. This field is set before the record is written, because the
     * store may write the record although its reply is lost.
     */
    private volatile Instant from;

    /** The latest time that this owner has tried to reserve, or that its first window contains. */
    private volatile Instant requested;

    private volatile @Nullable String lost;
    private volatile boolean released;

    StoredLease(
            StoredLeases source,
            WorkerRecords records,
            String tag,
            int worker,
            Duration length,
            String owner,
            WorkerWindow window) {
        this.source = source;
        this.records = records;
        this.tag = tag;
        this.worker = worker;
        this.length = length;
        this.owner = owner;
        this.window = window;
        this.from = window.from();
        this.requested = window.until();
    }

    @Override
    public int worker() {
        return worker;
    }

    @Override
    public WorkerWindow window() {
        return window;
    }

    @Override
    public WorkerWindow renew() {
        for (int attempt = 1; attempt <= ATTEMPTS; attempt++) {
            requireOwned();
            Records read = source.call(tag, () -> records.read(tag, worker, length));
            @Nullable WorkerWindow renewed = extend(read, read.entry(worker).orElse(null));
            if (renewed != null) {
                window = renewed;
                return renewed;
            }
        }
        throw new IdUnavailableException(
                tag,
                "worker number " + worker + " could not be renewed in " + ATTEMPTS
                        + " attempts: each time its record had changed or the store's clock had gone back",
                null);
    }

    /**
     * Reserves more time for this owner, and returns the new window. Returns null if the store has not written the
     * record, because the record had changed or the store's clock had gone back.
     */
    private @Nullable WorkerWindow extend(Records read, @Nullable Entry entry) {
        Instant until = read.now().plus(length);
        @Nullable WorkerRecord found = entry == null ? null : entry.record();
        if (entry == null || found == null) {
            // The store has lost the record. Before that, another generator may have taken the worker ID. So this one
            // continues after all times that the other may have used, as a new owner does.
            from = later(from, until.plusMillis(1));
        } else if (!found.owner().equals(owner)) {
            lost = found.owner().isEmpty()
                    ? "it expired, and another generator has used the number since"
                    : "it expired, and another generator has the number now";
            throw lost(lost);
        } else if (mayHaveBeenTaken(read, entry) || isRaised(found)) {
            // The store may have lost a newer record. Another generator may have used the worker ID in the meantime.
            from = later(from, entry.usedUntil().plusMillis(1));
        }
        if (found != null && !until.isAfter(found.reservedUntil())) {
            return new WorkerWindow(read.now(), from, found.reservedUntil());
        }
        WorkerRecord next = new WorkerRecord(owner, until);
        requested = later(requested, until);
        boolean written = source.call(tag, () -> records.replace(tag, worker, found, next, read.now(), length));
        return written ? new WorkerWindow(read.now(), from, until) : null;
    }

    @Override
    public void release(Instant lastUsed) {
        if (released || lost != null || source.isClosed()) {
            return;
        }
        released = true;
        // Rounded up, because the store keeps whole milliseconds.
        Instant used = lastUsed.plusNanos(999_999).truncatedTo(ChronoUnit.MILLIS);
        String reason = "its record changed during each of " + ATTEMPTS + " attempts";
        try {
            for (int attempt = 1; attempt <= ATTEMPTS; attempt++) {
                if (free(used)) {
                    return;
                }
            }
        } catch (IdUnavailableException e) {
            reason = String.valueOf(e.getMessage());
        }
        log.info(
                "Ids '{}': worker number {} could not be released ({}). It becomes free when its lease expires",
                tag,
                worker,
                reason);
    }

    /**
     * Marks the worker ID as free, unless another generator has taken it. Returns false if the record has changed since
     * it was read. A renewal that is still running can change it.
     */
    private boolean free(Instant lastUsed) {
        Records read = source.call(tag, () -> records.read(tag, worker, length));
        @Nullable Entry entry = read.entry(worker).orElse(null);
        if (entry == null || !entry.record().owner().equals(owner)) {
            return true;
        }
        WorkerRecord found = entry.record();
        // The stored time must not be before the latest time that an earlier owner may have put into an ID.
        Instant ofOthers = mayHaveBeenTaken(read, entry) || isRaised(found) ? entry.usedUntil() : from.minusMillis(1);
        WorkerRecord free = new WorkerRecord(WorkerRecord.NOBODY, later(lastUsed, ofOthers));
        return source.call(tag, () -> records.replace(tag, worker, found, free, read.now(), length));
    }

    /**
     * Whether the store may have lost the record of a later owner. There can be none before this lease has expired. So a
     * failover that is shorter than the rest of the lease delays no ID.
     */
    private boolean mayHaveBeenTaken(Records read, Entry own) {
        return own.usedUntil().isAfter(own.record().reservedUntil())
                && read.now().isAfter(window.until());
    }

    /** Whether the store has reserved more than this owner asked for; see {@link WorkerRecords#replace}. */
    private boolean isRaised(WorkerRecord own) {
        return own.reservedUntil().isAfter(requested);
    }

    private static Instant later(Instant one, Instant other) {
        return one.isAfter(other) ? one : other;
    }

    private void requireOwned() {
        String reason = lost;
        if (reason != null) {
            throw lost(reason);
        }
        if (released) {
            throw lost("this generator released it");
        }
    }

    private WorkerLeaseLostException lost(String reason) {
        return new WorkerLeaseLostException(tag, worker, reason);
    }
}
