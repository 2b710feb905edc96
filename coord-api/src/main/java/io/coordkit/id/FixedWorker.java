package io.coordkit.id;

import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.time.temporal.ChronoUnit;
import java.util.Map;
import java.util.Optional;

/**
 * Supplies one worker ID from the configuration. Nothing checks that only one process uses this worker ID. Immutable.
 */
final class FixedWorker implements WorkerLeaseSource {
    private final String name;
    private final int worker;
    private final InstantSource wallClock;

    FixedWorker(String name, int worker, InstantSource wallClock) {
        this.name = name;
        this.worker = worker;
        this.wallClock = wallClock;
    }

    @Override
    public WorkerGuarantees guarantees() {
        return new WorkerGuarantees(name, Map.of());
    }

    @Override
    public WorkerLease acquire(String tag, int workers, Duration window) {
        IdTags.require(tag);
        if (worker < 0 || worker >= workers) {
            throw new IllegalArgumentException("worker must be between 0 and " + (workers - 1) + ", was " + worker);
        }
        Instant now = wallClock.instant().truncatedTo(ChronoUnit.MILLIS);
        // Another process may have used the current millisecond just before it ended.
        WorkerWindow endless = new WorkerWindow(now, now.plusMillis(1), WorkerWindow.ENDLESS);
        return new Lease(worker, endless, Optional.of(wallClock));
    }

    @Override
    public void close() {}

    private record Lease(int worker, WorkerWindow window, Optional<InstantSource> clock) implements WorkerLease {
        @Override
        public WorkerWindow renew() {
            return window;
        }

        @Override
        public void release(Instant lastUsed) {}
    }
}
