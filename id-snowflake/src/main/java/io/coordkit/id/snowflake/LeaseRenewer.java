package io.coordkit.id.snowflake;

import io.coordkit.id.IdUnavailableException;
import io.coordkit.id.WorkerLease;
import io.coordkit.id.WorkerLeaseLostException;
import io.coordkit.id.WorkerLeaseSource;
import io.coordkit.id.WorkerWindow;
import io.coordkit.observe.CoordEvent;
import io.coordkit.observe.CoordObserver;
import java.time.Instant;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps a generator supplied with a worker ID. Renews the lease four times per window, and leases another worker ID if
 * that one is lost. After a failure, it tries 20 times per window. The window is the time that the store reserves for
 * the generator. This runs on the store's {@link Heartbeat}. Thread-safe.
 */
final class LeaseRenewer implements Heartbeat.Lease {
    private static final Logger log = LoggerFactory.getLogger(LeaseRenewer.class);
    private static final int RENEWALS_PER_WINDOW = 4;
    private static final int RETRIES_PER_WINDOW = 20;

    private final String tag;
    private final WorkerLeaseSource source;
    private final SnowflakeOptions options;
    private final CoordObserver observer;
    private volatile Runnable leaveHeartbeat = () -> {};
    private volatile boolean closed;
    private volatile WorkerId workerId;

    LeaseRenewer(
            String tag, WorkerLeaseSource source, SnowflakeOptions options, CoordObserver observer, WorkerId first) {
        this.tag = tag;
        this.source = source;
        this.options = options;
        this.observer = observer;
        this.workerId = first;
    }

    void start(Heartbeat heartbeat) {
        if (!workerId.lease().window().isEndless()) {
            heartbeat.add(this);
            leaveHeartbeat = () -> heartbeat.remove(this);
        }
    }

    /** The generator's present worker ID. A lost one stays here until it has a successor. */
    WorkerId workerId() {
        return workerId;
    }

    @Override
    public long pauseNanos() {
        return options.window().toNanos() / (isWell() ? RENEWALS_PER_WINDOW : RETRIES_PER_WINDOW);
    }

    private boolean isWell() {
        return !workerId.isLost() && workerId.renewalFailure() == null;
    }

    /** Renews the lease once, or tries once to replace a lost one. */
    @Override
    public boolean renew() {
        WorkerId present = workerId;
        try {
            if (!present.isLost()) {
                extend(present);
            } else if (!present.isFixed()) {
                replace(present);
            }
        } catch (IdUnavailableException e) {
            failed(present, e);
        } catch (RuntimeException | Error e) { // for example a closed client or no free memory; it may recover
            failed(present, new IdUnavailableException(tag, "its worker store failed: " + e, e));
        }
        return isWell();
    }

    private void extend(WorkerId present) {
        try {
            WorkerWindow renewed = present.renew();
            observer.on(new CoordEvent.WorkerLeaseRenewed(tag, present.worker(), renewed.until()));
        } catch (WorkerLeaseLostException e) {
            if (!closed) {
                present.lose(e.reason());
                log.warn("{}", e.getMessage());
                observer.on(new CoordEvent.WorkerLeaseLost(tag, present.worker(), e.reason()));
            }
        }
    }

    private void replace(WorkerId lost) {
        WorkerLease lease = source.acquire(tag, options.layout().workers(), options.window());
        if (lease.equals(lost.lease())) {
            throw new IdUnavailableException(
                    tag, "its WorkerLeaseSource has returned the lost lease again. Let it return a new lease", null);
        }
        if (switchUnlessClosed(lost.successor(lease))) {
            log.info(
                    "Ids '{}': worker number {} replaces the lost number {}. It can be used from {}",
                    tag,
                    lease.worker(),
                    lost.worker(),
                    lease.window().from());
            reportAcquired(lease);
        } else {
            lease.release(Instant.EPOCH);
        }
    }

    private synchronized boolean switchUnlessClosed(WorkerId successor) {
        if (closed) {
            return false;
        }
        workerId = successor;
        return true;
    }

    void reportAcquired(WorkerLease lease) {
        observer.on(new CoordEvent.WorkerLeaseAcquired(
                tag,
                lease.worker(),
                source.guarantees().source(),
                lease.window().from()));
    }

    private void failed(WorkerId present, IdUnavailableException e) {
        present.renewalFailed(e);
        log.warn(
                "Worker number {} could not be {} and is tried again: {}",
                present.worker(),
                present.isLost() ? "replaced" : "renewed",
                e.getMessage());
        observer.on(new CoordEvent.WorkerLeaseRenewalFailed(tag, present.worker(), String.valueOf(e.getMessage())));
    }

    /** Stops the renewals, and returns the worker ID that the generator ends with. */
    private synchronized WorkerId stop() {
        closed = true;
        return workerId;
    }

    /** Ends the generator's IDs, and releases its worker ID. */
    void close() {
        WorkerId last = stop();
        leaveHeartbeat.run();
        Instant lastUsed = last.close();
        if (last.isLost()) {
            return;
        }
        try {
            last.lease().release(lastUsed);
            observer.on(new CoordEvent.WorkerLeaseReleased(tag, last.worker(), lastUsed));
        } catch (RuntimeException e) { // for example a closed client
            log.warn(
                    "Ids '{}': worker number {} could not be released. It becomes free when its lease expires",
                    tag,
                    last.worker(),
                    e);
        }
    }
}
