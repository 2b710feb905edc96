package io.coordkit.txn.core.internal.files;

import io.coordkit.txn.internal.CoordinatorId;
import io.coordkit.txn.spi.CoordinatorLease;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/**
 * The leases of coordinators on a transaction log in files. All its coordinators run in the same process as the log, so
 * the leases are only kept in memory. When the log is opened, no earlier coordinator has a lease. Used by one thread.
 */
public final class LogLeases {
    /** The leases by the coordinator's name. */
    private final Map<String, Lease> leases = new HashMap<>();

    private final LogClock clock;
    private long lastStart;

    private record Lease(CoordinatorId coordinator, Instant until) {}

    public LogLeases(LogClock clock) {
        this.clock = clock;
    }

    public CoordinatorLease join(String name, Duration lease) {
        lastStart = Math.max(lastStart + 1, clock.millis());
        return extend(new CoordinatorId(name, lastStart, ""), lease);
    }

    private CoordinatorLease extend(CoordinatorId coordinator, Duration lease) {
        Instant now = clock.now();
        Instant until = now.plus(lease);
        leases.put(coordinator.name(), new Lease(coordinator, until));
        return new CoordinatorLease(coordinator.toString(), now, until);
    }

    /**
     * The number of the latest start of a coordinator. It is a time in milliseconds by the log's clock, or a little
     * later. The log must store a time that is not earlier. Otherwise the next process could give the same number
     * again.
     */
    long lastStart() {
        return lastStart;
    }

    public Optional<CoordinatorLease> renew(String coordinator, Duration lease) {
        return find(coordinator).map(found -> extend(found.coordinator(), lease));
    }

    public void leave(String coordinator) {
        find(coordinator).ifPresent(found -> leases.remove(found.coordinator().name()));
    }

    boolean isAlive(String coordinator) {
        return find(coordinator)
                .filter(found -> found.until().isAfter(clock.now()))
                .isPresent();
    }

    private Optional<Lease> find(String coordinator) {
        return CoordinatorId.parse(coordinator)
                .flatMap(id -> Optional.ofNullable(leases.get(id.name()))
                        .filter(found -> found.coordinator().equals(id)));
    }

    /** Forgets leases that ended before that time. */
    public void purge(Instant then) {
        leases.values().removeIf(lease -> lease.until().isBefore(then));
    }
}
