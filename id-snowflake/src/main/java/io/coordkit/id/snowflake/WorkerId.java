package io.coordkit.id.snowflake;

import static java.util.Objects.requireNonNull;

import io.coordkit.CoordException.Kind;
import io.coordkit.id.IdUnavailableException;
import io.coordkit.id.WorkerLease;
import io.coordkit.id.WorkerLeaseLostException;
import io.coordkit.id.WorkerWindow;
import java.time.Instant;
import java.util.Optional;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * One worker ID of a generator, with its lease and its positions. A position is the time and the sequence number of
 * an ID. A generator that loses its worker ID replaces this whole object. So a position is never combined with another
 * worker ID than the one for which it was claimed. Thread-safe.
 */
final class WorkerId implements DelayedClaims.LeaseState {
    private final String tag;
    private final WorkerLease lease;
    private final int worker;
    private final SnowflakeOptions options;
    private final SnowflakeLayout layout;
    private final LongSupplier ticker;
    private final ClockWait clockWait;
    private final IdPositions positions;
    private final DelayedClaims delayedClaims;
    /**
     * Generators with the same fixed worker ID share the last used time and sequence number. This reference keeps
     * them in memory while the generator is in use, see {@link FixedWorkerPositions}. Null for a leased worker ID.
     */
    private final FixedWorkerPositions.@Nullable Handle shared;
    /** How the generator has lost its previous worker ID. Null if this is its first one. */
    private final @Nullable Loss previous;
    /** All positions are greater than this one, so that the IDs ascend even if the previous worker ID was higher. */
    private final long floor;

    private final long firstUnit;

    private volatile @Nullable IdUnavailableException renewalFailure;
    private volatile @Nullable Loss loss;
    private volatile boolean closed;
    /** The last position, once the claims have ended. */
    private long lastClaimed;

    /** @param lastUnit the last time unit in which the generator has claimed a position, with any worker ID */
    private record Loss(int worker, String reason, long lastUnit) {}

    /** Creates the first worker ID of a generator. */
    WorkerId(String tag, WorkerLease lease, SnowflakeOptions options, LongSupplier ticker, ClockWait clockWait) {
        this(tag, lease, options, ticker, clockWait, null);
    }

    private WorkerId(
            String tag,
            WorkerLease lease,
            SnowflakeOptions options,
            LongSupplier ticker,
            ClockWait clockWait,
            @Nullable Loss previous) {
        this.tag = tag;
        this.lease = lease;
        this.worker = lease.worker();
        this.options = options;
        this.layout = options.layout();
        this.ticker = ticker;
        this.clockWait = clockWait;
        this.previous = previous;
        this.shared = lease.clock()
                .map(clock -> FixedWorkerPositions.OF_THIS_PROCESS.positionsOf(
                        tag, worker, clock, lease.window(), options, ticker))
                .orElse(null);
        this.positions = shared == null
                ? new IdPositions(SnowflakeClock.of(lease.window(), options, ticker.getAsLong()), options, ticker)
                : shared.positions();
        this.floor = previous == null ? 0 : layout.endOf(previous.lastUnit());
        this.firstUnit = layout.units(Math.max(floor, positions.clock().floor())) + 1;
        this.delayedClaims = new DelayedClaims(tag, worker, options, positions, this, ticker, clockWait);
    }

    /** Returns the worker ID that continues after this lost one. */
    WorkerId successor(WorkerLease next) {
        return new WorkerId(tag, next, options, ticker, clockWait, requireNonNull(loss));
    }

    int worker() {
        return worker;
    }

    WorkerLease lease() {
        return lease;
    }

    boolean isFixed() {
        return shared != null;
    }

    boolean isLost() {
        return loss != null;
    }

    void awaitFirst() {
        delayedClaims.awaitFirst();
    }

    /**
     * Claims up to {@code wanted} consecutive positions in one time unit, all greater than {@code above}. Returns the
     * first claimed one.
     */
    long claim(int wanted, long above) {
        long lowerBound = Math.max(above, floor);
        long first = closed ? IdPositions.NONE : positions.claim(wanted, lowerBound);
        if (first != IdPositions.NONE) {
            return first;
        }
        requireUsable();
        requireBegun();
        return delayedClaims.claim(wanted, lowerBound);
    }

    /** The time of a successor may begin only after a whole window. Callers fail at once instead of piling up. */
    private void requireBegun() {
        if (previous != null && positions.clock().nanosUntil(firstUnit, ticker.getAsLong()) > 0) {
            throw exceptionFor(previous);
        }
    }

    @Override
    public void requireUsable() {
        if (closed || positions.hasEnded()) {
            throw endOfIds();
        }
    }

    /** Synchronized, because {@link #lose} ends the positions before it knows the whole loss. */
    private synchronized IdUnavailableException endOfIds() {
        Loss own = loss;
        return closed || own == null
                ? new IdUnavailableException(Kind.REFUSED, tag, "the generator is closed", null)
                : exceptionFor(own);
    }

    private WorkerLeaseLostException exceptionFor(Loss lost) {
        return new WorkerLeaseLostException(tag, lost.worker(), lost.reason());
    }

    /** Why callers get no ID now, and what to do. A closed generator has no problem. */
    Optional<String> problem() {
        try {
            requireUsable();
            requireBegun();
            delayedClaims.requireReservedTime();
            return Optional.empty();
        } catch (IdUnavailableException e) {
            IdUnavailableException failure = renewalFailure;
            String remedy = isLost() && isFixed() ? ". A fixed number never changes, so restart with another one" : "";
            String cause = failure == null ? "" : ". Last error: " + failure.getMessage();
            return closed ? Optional.empty() : Optional.of(e.getMessage() + remedy + cause);
        }
    }

    /** Whether no store can help, because a fixed worker ID is lost, or the layout has no timestamps left. */
    boolean needsRestart() {
        if (isLost()) {
            return isFixed();
        }
        try {
            delayedClaims.requireReservedTime();
            return false;
        } catch (IdUnavailableException e) {
            return e.kind() == Kind.NOT_CONFIGURED;
        }
    }

    /** Renews the lease, and returns the new window. Throws as {@link WorkerLease#renew}. */
    WorkerWindow renew() {
        long before = ticker.getAsLong();
        WorkerWindow renewed = lease.renew();
        renewalFailure = null;
        positions.renewed(renewed, before);
        return renewed;
    }

    void renewalFailed(IdUnavailableException failure) {
        renewalFailure = failure;
    }

    @Override
    public @Nullable IdUnavailableException renewalFailure() {
        return renewalFailure;
    }

    /** Ends all claims, because another generator has taken the worker ID. */
    synchronized void lose(String reason) {
        renewalFailure = null;
        lastClaimed = Math.max(lastClaimed, positions.end());
        loss = new Loss(worker, reason, layout.units(Math.max(floor, lastClaimed)));
    }

    /** Ends all claims of this generator, and returns the latest time in any ID with this worker ID. */
    synchronized Instant close() {
        if (shared != null && !closed) {
            shared.open().decrementAndGet();
        }
        closed = true;
        if (!positions.hasEnded()) {
            lastClaimed = isFixed() ? positions.last() : positions.end();
        }
        return options.timeOf(layout.units(lastClaimed) + 1).minusMillis(1);
    }
}
