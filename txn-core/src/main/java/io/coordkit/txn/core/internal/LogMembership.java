package io.coordkit.txn.core.internal;

import io.coordkit.internal.concurrent.Threads;
import io.coordkit.internal.concurrent.Uninterruptibly;
import io.coordkit.internal.logging.LogText;
import io.coordkit.internal.logging.Runbook;
import io.coordkit.time.Scheduler;
import io.coordkit.time.Scheduler.Scheduled;
import io.coordkit.txn.LogUnavailableException;
import io.coordkit.txn.TxnException;
import io.coordkit.txn.internal.TxnNames;
import io.coordkit.txn.spi.CoordinatorLease;
import io.coordkit.txn.spi.TxnLog;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.ThreadPoolExecutor.DiscardPolicy;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A coordinator's lease on its transaction log. While the lease lasts, other coordinators do not take over
 * its transactions. The lease is renewed after each third of its length.
 *
 * <p>This class also tells the time by the log's clock, without a request to the log. It adds the monotonic time since
 * the log's last answer to the time in that answer. The result is at most one round trip behind the log's clock. So a
 * deadline that is computed from it may come a little too early, but not too late.
 *
 * <p>If the log does not answer, the lease can run out, and others can then take over the transactions. No decision is
 * lost, because each takeover gives a transaction a higher epoch, and participants refuse calls with the old one. After
 * the lease has run out, {@link #requireLease} rejects new transactions, because their decisions could not be written.
 * Renewals have a thread of their own, so that other requests to the log cannot delay them.
 *
 * <p>Thread-safe. Source: Gray and Cheriton, "Leases: An Efficient Fault-Tolerant Mechanism for Distributed File Cache
 * Consistency", 1989.
 */
public final class LogMembership implements AutoCloseable {
    private static final Logger logger = LoggerFactory.getLogger(LogMembership.class);
    private static final int RENEWALS_PER_LEASE = 3;
    /** The longest pause after a failed renewal. */
    private static final Duration MAX_RETRY_PAUSE = Duration.ofSeconds(1);
    /** How long a caller waits for a renewal that is due or under way. */
    private static final Duration RENEWAL_WAIT = Duration.ofSeconds(1);

    private final TxnLog log;
    private final Duration lease;
    private final Scheduler scheduler;
    private final Executor threads;
    private final ThreadPoolExecutor renewals;
    private final AtomicBoolean ticking = new AtomicBoolean();
    private volatile Reading reading;
    private volatile Runnable tick = () -> {};
    private volatile Runnable logIsBack = () -> {};
    /** Completes at the end of the current renewal or, if none is running, of the next one. */
    private volatile CompletableFuture<Boolean> renewal = new CompletableFuture<>();

    private volatile boolean replaced;
    private volatile boolean closed;
    private Scheduled next = () -> {};

    /**
     * The last answer of the log.
     *
     * @param nanos when the answer arrived
     * @param failure why the log has not answered since; null if no failure is known
     */
    private record Reading(
            CoordinatorLease lease, long nanos, @Nullable TxnException failure) {
        Reading failed(TxnException newFailure) {
            return new Reading(lease, nanos, newFailure);
        }
    }

    private LogMembership(TxnLog log, Duration lease, Scheduler scheduler, Executor threads, CoordinatorLease joined) {
        this.log = log;
        this.lease = lease;
        this.scheduler = scheduler;
        this.threads = threads;
        this.reading = new Reading(joined, scheduler.nanoTime(), null);
        this.renewals = Threads.ofOpener().pool("coordkit-txn-lease", 1);
        this.renewals.setRejectedExecutionHandler(new DiscardPolicy());
    }

    /**
     * Opens a lease under a coordinator's name and begins to renew it. If a coordinator was started earlier under the
     * same name, that one loses its lease. Blocks until the log answers.
     *
     * @param name unique among coordinators that run at the same time
     * @param lease how long others wait after the last renewal before they take over this coordinator's transactions
     * @param threads run later requests to the log, except renewals
     * @throws TxnException if the log did not answer
     */
    public static LogMembership join(TxnLog log, String name, Duration lease, Scheduler scheduler, Executor threads) {
        TxnNames.coordinatorName(name);
        LogMembership joined = new LogMembership(log, lease, scheduler, threads, log.join(name, lease));
        joined.scheduleNext(joined.renewalInterval());
        return joined;
    }

    /** Sets a task that runs after each renewal of the lease, on one of the threads for the log. */
    public void onRenewal(Runnable newTick) {
        tick = newTick;
    }

    /**
     * Sets a task that runs when the log answers again after a failure. New transactions are only accepted after the
     * task, so it must not block.
     */
    public void onLogIsBack(Runnable task) {
        logIsBack = task;
    }

    /** The time between two renewals of the lease. */
    public Duration renewalInterval() {
        return lease.dividedBy(RENEWALS_PER_LEASE);
    }

    private Duration pauseAfterFailure() {
        return renewalInterval().compareTo(MAX_RETRY_PAUSE) < 0 ? renewalInterval() : MAX_RETRY_PAUSE;
    }

    private synchronized void scheduleNext(Duration pause) {
        if (!closed) {
            next = scheduler.schedule(pause, () -> renewals.execute(this::renew));
        }
    }

    private void renew() {
        if (closed) {
            return;
        }
        Duration nextPause = pauseAfterFailure();
        try {
            Optional<CoordinatorLease> renewed = log.renew(coordinator(), lease);
            if (renewed.isPresent()) {
                renewed(renewed.get());
                nextPause = renewalInterval();
            } else if (!closed) {
                replaced = true;
                logger.error(
                        "Coordinator '{}' was started again elsewhere under the same name, so this one accepts no more"
                                + " transactions. Give each coordinator its own name. {}",
                        coordinator(),
                        Runbook.FAILING_COORDINATOR.see());
                logIsBack.run();
            }
        } catch (TxnException e) {
            failed(reading, e);
        } catch (RuntimeException e) { // a defect of the log must not end the renewals
            failed(reading, new TxnException("The transaction log failed to renew a lease: " + e, e));
        } finally {
            CompletableFuture<Boolean> ended = renewal;
            renewal = new CompletableFuture<>();
            ended.complete(true);
            if (!replaced) {
                scheduleNext(nextPause);
            }
        }
    }

    private void renewed(CoordinatorLease newLease) {
        Reading before = reading;
        if (before.failure() != null) {
            logger.info(
                    "Coordinator '{}' has renewed its lease: the transaction log answers again after {} s",
                    coordinator(),
                    since(before).toSeconds());
            logIsBack.run();
        }
        synchronized (this) {
            reading = new Reading(newLease, scheduler.nanoTime(), null);
        }
        threads.execute(this::tick);
    }

    /** Records that the log does not answer any more. Does nothing if a renewal has succeeded meanwhile. */
    private void failed(Reading since, TxnException failure) {
        synchronized (this) {
            if (reading.nanos() != since.nanos()) {
                return;
            }
            reading = since.failed(failure);
        }
        if (since.failure() == null) {
            logger.warn(
                    "Coordinator '{}' could not renew its lease of {} and tries again every {} ms. When the lease has"
                            + " run out, new transactions are refused, and others may take over its transactions. Check"
                            + " that the log's database is up: {}",
                    coordinator(),
                    LogText.duration(lease),
                    pauseAfterFailure().toMillis(),
                    failure.getMessage());
        } else {
            logger.debug("Coordinator '{}' could not renew its lease again", coordinator(), failure);
        }
    }

    private Duration since(Reading last) {
        return Duration.ofNanos(scheduler.nanoTime() - last.nanos());
    }

    private boolean isOver(Reading last) {
        return !closed && !replaced && since(last).compareTo(lease) >= 0;
    }

    /**
     * Checks that the lease has not run out. If this process was paused, the lease may have run out although the log
     * answers. This method then waits up to 1 s for the next renewal.
     *
     * @throws LogUnavailableException if the lease has run out, because the log does not answer
     */
    public void requireLease() {
        CompletableFuture<Boolean> current = renewal; // must be read first, so that no renewal is missed
        Reading last = reading;
        if (isOver(last) && last.failure() == null) {
            last = afterRenewal(current, last);
        }
        if (isOver(last)) {
            throw new LogUnavailableException(
                    "Coordinator '" + coordinator() + "' refuses new transactions: the transaction log is unavailable,"
                            + " it has not answered for " + since(last).toSeconds()
                            + " s. No participant was called. Run the transaction again when the log's database is up",
                    last.failure());
        }
    }

    private Reading afterRenewal(CompletableFuture<Boolean> current, Reading last) {
        try {
            Uninterruptibly.get(current, RENEWAL_WAIT);
        } catch (TimeoutException e) {
            // The next callers need not wait for the same renewal.
            failed(last, new TxnException("The transaction log does not answer", e));
        } catch (ExecutionException e) {
            throw new IllegalStateException("the end of a renewal never fails", e);
        }
        return reading;
    }

    /**
     * Whether the transaction log answers, as far as is known. Returns false if the last renewal of the lease has
     * failed.
     */
    public boolean isLogAnswering() {
        return replaced || closed || reading.failure() == null;
    }

    /**
     * Runs the task that was set by {@link #onRenewal}, unless it is still running. The next renewal does not wait for
     * it.
     */
    private void tick() {
        if (closed || !ticking.compareAndSet(false, true)) {
            return;
        }
        try {
            tick.run();
        } catch (RuntimeException e) { // may also be a defect in the log; the next renewal tries again
            logger.warn(
                    "Coordinator '{}' could not look for unfinished transactions of others. Next attempt in {} ms: {}",
                    coordinator(),
                    renewalInterval().toMillis(),
                    e.getMessage());
        } finally {
            ticking.set(false);
        }
    }

    public Duration leaseLength() {
        return lease;
    }

    /** The name of this coordinator in its transaction log: its own name, a slash, and the number of this start. */
    public String coordinator() {
        return reading.lease().coordinator();
    }

    /** Whether another coordinator was started later under the same name. */
    public boolean isReplaced() {
        return replaced;
    }

    /** Why this coordinator rejects new transactions, and what to do. Does not wait. */
    public Optional<String> problem() {
        Reading last = reading;
        if (!replaced && !isOver(last)) {
            return Optional.empty();
        }
        String reason = replaced
                ? "was started again elsewhere under the same name. Give each coordinator its own name, and restart"
                        + " this one"
                : "could not renew its lease for " + since(last).toSeconds() + " s. Restore the transaction log."
                        + " Transactions then continue without a restart";
        return Optional.of("Coordinator '" + coordinator() + "' " + reason + ". " + Runbook.FAILING_COORDINATOR.see());
    }

    /** The time by the log's clock, or a little before it. */
    public Instant logTime() {
        Reading last = reading;
        return last.lease().now().plusNanos(scheduler.nanoTime() - last.nanos());
    }

    /** Stops renewing. Idempotent. */
    public synchronized void stop() {
        closed = true;
        next.cancel();
        renewals.shutdown();
    }

    /** Stops renewing and ends the lease, so that others can take over at once. Blocks until the log answers. */
    @Override
    public void close() {
        stop();
        if (replaced) {
            return;
        }
        try {
            log.leave(coordinator());
        } catch (TxnException e) {
            logger.warn(
                    "Coordinator '{}' could not end its lease. Others can take over when the lease runs out: {}",
                    coordinator(),
                    e.getMessage());
        }
    }
}
