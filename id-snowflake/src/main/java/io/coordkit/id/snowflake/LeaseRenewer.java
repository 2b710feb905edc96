package io.coordkit.id.snowflake;

import io.coordkit.id.IdUnavailableException;
import io.coordkit.id.WorkerLease;
import io.coordkit.id.WorkerLeaseLostException;
import io.coordkit.id.WorkerWindow;
import io.coordkit.internal.concurrent.Threads;
import io.coordkit.observe.CoordEvent;
import io.coordkit.observe.CoordObserver;
import java.time.Duration;
import java.time.Instant;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.function.ObjLongConsumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Renews the lease of a worker number four times per window, or 20 times per window while renewals fail. The window is
 * the time that the store reserves for the generator. Renewals run on a thread of their own, because a call to the
 * store can take long. Thread-safe.
 */
final class LeaseRenewer {
    private static final Logger log = LoggerFactory.getLogger(LeaseRenewer.class);
    private static final int RENEWALS_PER_WINDOW = 4;
    private static final int RETRIES_PER_WINDOW = 20;

    private final String tag;
    private final WorkerLease lease;
    private final Duration window;
    private final CoordObserver observer;
    private final LongSupplier ticker;
    private final ObjLongConsumer<WorkerWindow> onRenewed;
    private final Runnable onLost;
    private final Threads threads = Threads.ofOpener();
    private final CountDownLatch closed = new CountDownLatch(1);
    private volatile @Nullable IdUnavailableException failure;

    /**
     * @param onRenewed receives the new window after each renewal, and the ticker's value before the renewal
     * @param onLost runs once if another generator has taken the worker number
     */
    LeaseRenewer(
            String tag,
            WorkerLease lease,
            Duration window,
            CoordObserver observer,
            LongSupplier ticker,
            ObjLongConsumer<WorkerWindow> onRenewed,
            Runnable onLost) {
        this.tag = tag;
        this.lease = lease;
        this.window = window;
        this.observer = observer;
        this.ticker = ticker;
        this.onRenewed = onRenewed;
        this.onLost = onLost;
    }

    void start() {
        if (lease.window().isEndless()) {
            return;
        }
        threads.start("coordkit-worker-lease-" + tag, this::renewUntilClosed);
    }

    /** The error of the latest renewal, or null if it succeeded. */
    @Nullable
    IdUnavailableException failure() {
        return failure;
    }

    private void renewUntilClosed() {
        try {
            do {
                long pause = window.toNanos() / (failure == null ? RENEWALS_PER_WINDOW : RETRIES_PER_WINDOW);
                if (closed.await(pause, TimeUnit.NANOSECONDS)) {
                    return;
                }
            } while (renewIgnoringErrors());
        } catch (InterruptedException e) { // only tests interrupt this thread
            log.warn(
                    "Ids '{}': the thread that renews worker number {} was interrupted and has ended. This generator"
                            + " issues ids only until its reserved time is over. Open a new generator",
                    tag,
                    lease.worker());
        }
    }

    private boolean renewIgnoringErrors() {
        try {
            return renew();
        } catch (Error e) { // without free memory, even logging the failure can fail
            return true;
        }
    }

    /** Renews the lease once. Returns false if another generator has taken the worker number. */
    boolean renew() {
        try {
            long before = ticker.getAsLong();
            WorkerWindow renewed = lease.renew();
            failure = null;
            onRenewed.accept(renewed, before);
            observer.on(new CoordEvent.WorkerLeaseRenewed(tag, lease.worker(), renewed.until()));
            return true;
        } catch (WorkerLeaseLostException e) {
            if (closed.getCount() > 0) {
                failure = e;
                onLost.run();
                log.warn("{}", e.getMessage());
                observer.on(new CoordEvent.WorkerLeaseLost(tag, lease.worker(), e.reason()));
            }
            return false;
        } catch (IdUnavailableException e) {
            failed(e);
            return true;
        } catch (RuntimeException | Error e) { // for example a closed client or no free memory; it may recover
            failed(new IdUnavailableException(tag, "its worker store failed: " + e, e));
            return true;
        }
    }

    private void failed(IdUnavailableException e) {
        failure = e;
        log.warn("Worker number {} could not be renewed and is tried again: {}", lease.worker(), e.getMessage());
        observer.on(new CoordEvent.WorkerLeaseRenewalFailed(tag, lease.worker(), String.valueOf(e.getMessage())));
    }

    /**
     * Stops the renewals and releases the worker number.
     *
     * @param lastUsed the latest time in any issued id
     */
    void close(Instant lastUsed) {
        closed.countDown();
        if (!(failure instanceof WorkerLeaseLostException)) {
            try {
                lease.release(lastUsed);
                observer.on(new CoordEvent.WorkerLeaseReleased(tag, lease.worker(), lastUsed));
            } catch (RuntimeException e) { // for example a closed client
                log.warn(
                        "Ids '{}': worker number {} could not be released. It becomes free when its lease expires",
                        tag,
                        lease.worker(),
                        e);
            }
        }
    }
}
