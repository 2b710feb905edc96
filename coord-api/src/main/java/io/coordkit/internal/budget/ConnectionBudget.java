package io.coordkit.internal.budget;

import io.coordkit.internal.admission.FairShares;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Limits how many connections of one pool the steps and deliveries of all components use together. The application's
 * own calls, external calls and Coordkit's short statements take no permit. Thread-safe.
 *
 * <p>A call asks for its permit once it has a thread. So few calls wait here, and the long queues stay with
 * {@link FairShares}. A free permit goes to the kind that uses the fewest, within the
 * {@link BudgetLimits}.
 *
 * <p>Two calls may pass these limits, and then prefer the reserved connection. One is a {@link Nesting nested} call, if
 * no other of its depth runs: the calls that have the permits may all be waiting for it. The other is one step of a
 * further kind, while all running steps are stalled, or while the call with the only permit waits for a saga.
 */
public final class ConnectionBudget {
    /** Grants every permit at once: for a pool of unknown size, and for a number of threads that the user has set. */
    public static final ConnectionBudget NONE = new ConnectionBudget(null);

    private static final Duration CHECK_EVERY = Duration.ofMillis(100);

    /** How long a kind's first call waits for a stalled step before it takes the last connection. A try waits 5 s by default. */
    private static final Duration WAIT_FOR_STALLED = Duration.ofSeconds(4);

    /** A call that may wait less takes the last connection this long before it would be rejected. */
    private static final Duration LAST_CHANCE = CHECK_EVERY.multipliedBy(4);

    private final @Nullable PoolLoad pool;

    // All guarded by this.
    private final List<BudgetPermit> waiting = new ArrayList<>();
    private final Set<BudgetPermit> running = new HashSet<>();
    private final Set<BudgetShare> active = new HashSet<>();
    private final Map<String, BudgetShare> served = new HashMap<>();
    private long turns;
    private long lastSample = System.nanoTime();

    public ConnectionBudget(@Nullable PoolLoad pool) {
        this.pool = pool;
    }

    public boolean isLimited() {
        return pool != null;
    }

    /** The limits at this moment. They shrink when a further component keeps a reserved connection. */
    public BudgetLimits limits() {
        return pool == null ? BudgetLimits.NONE : BudgetLimits.of(pool);
    }

    /** For a call that is not rejected after a certain wait. */
    public Optional<BudgetPermit> take(BudgetShare share, int depth, BooleanSupplier isWanted) {
        return take(share, depth, FairShares.NO_LIMIT, isWanted);
    }

    /**
     * Waits for a permit. Empty if the call is no longer wanted, or if the thread is interrupted.
     *
     * @param depth see {@link Nesting#depth}
     * @param maxWait the time after which the call is no longer wanted
     * @param isWanted is asked ten times a second during a wait, and at its end
     */
    public Optional<BudgetPermit> take(BudgetShare share, int depth, Duration maxWait, BooleanSupplier isWanted) {
        BudgetPermit permit = new BudgetPermit(this, share, depth);
        return !isLimited() || await(permit, maxWait, isWanted) ? Optional.of(permit) : Optional.empty();
    }

    private boolean await(BudgetPermit permit, Duration maxWait, BooleanSupplier isWanted) {
        boolean isGranted = false;
        try {
            synchronized (this) {
                permit.urgentAt = System.nanoTime()
                        + Math.min(
                                WAIT_FOR_STALLED.toNanos(),
                                maxWait.minus(LAST_CHANCE).toNanos());
                waiting.add(permit);
                grant();
            }
            isGranted = permit.granted.tryAcquire();
            while (!isGranted) {
                boolean hasTurn = permit.granted.tryAcquire(CHECK_EVERY.toNanos(), TimeUnit.NANOSECONDS);
                if (!isWanted.getAsBoolean()) {
                    break;
                }
                isGranted = hasTurn;
                if (!hasTurn) {
                    grant();
                }
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } finally {
            if (!isGranted) {
                leave(permit);
            }
        }
        return isGranted;
    }

    private synchronized void grant() {
        if (pool == null || waiting.isEmpty()) {
            return;
        }
        sample(pool);
        BudgetLimits limits = limits();
        Comparator<BudgetPermit> order = Comparator.<BudgetPermit>comparingInt(permit -> permit.share.used(limits))
                .thenComparingLong(permit -> permit.share.lastTurn);
        while (!waiting.isEmpty()) {
            int used = used(pool, limits);
            BudgetPermit next = waiting.stream()
                    .filter(permit -> mayStart(permit, used, limits))
                    .min(order)
                    .orElse(null);
            if (next == null) {
                return;
            }
            waiting.remove(next);
            next.isBeyondLimit = next.isHolding && used >= limits.most();
            next.since = System.nanoTime();
            next.share.lastTurn = ++turns;
            add(next);
            next.granted.release();
        }
    }

    /** Deliveries may hold no connections. So they count only as far as the pool shows borrowed ones. */
    private int used(PoolLoad load, BudgetLimits limits) {
        int certain = active.stream().mapToInt(share -> share.holding).sum();
        int possible = active.stream().mapToInt(share -> share.used(limits)).sum();
        if (possible == certain || !load.hasIdle()) {
            return possible;
        }
        long now = System.nanoTime();
        int coming = (int) running.stream()
                .filter(each -> each.mayStillBorrow(now) && (each.isHolding || !each.share.callsExternalService()))
                .count();
        return Math.max(certain, Math.min(possible, load.inUse() - load.kept() + coming));
    }

    private boolean mayStart(BudgetPermit permit, int used, BudgetLimits limits) {
        if (!permit.isHolding && permit.share.callsExternalService()) {
            return true;
        }
        boolean isNested = permit.depth > 0;
        if (isNested && running.stream().allMatch(each -> each.depth < permit.depth)) {
            return true;
        }
        int ofKind = permit.share.used(limits);
        if (ofKind > 0) {
            return used < (isNested ? limits.most() : limits.usual()) && ofKind < limits.perKind();
        }
        return used < limits.most()
                || mayPassStalled(permit)
                || (used == 1 && mayTakeLastConnection(permit))
                || (used == 1 && running.stream().anyMatch(each -> each.awaitsSaga));
    }

    /** Without a reserved connection, the step would take the one that a nested call of the stalled steps may need. */
    private boolean mayPassStalled(BudgetPermit permit) {
        long now = System.nanoTime();
        return !permit.share.isOpaque
                && pool != null
                && pool.hasReservedForSteps()
                && running.stream().allMatch(each -> !each.isHolding || (each.isStalled(now) && !each.isBeyondLimit));
    }

    /**
     * With a single permit, one slow step would stop everything. So another kind may take the connection that is left for
     * nested calls, if neither kind makes such calls. A kind that takes locks could not finish on that connection.
     *
     * <p>Before a kind's first call, nobody knows what it needs. So a step or delivery waits. A branch waits almost as long
     * as it may, and then takes the risk, because its transaction would abort otherwise.
     */
    private boolean mayTakeLastConnection(BudgetPermit permit) {
        long now = System.nanoTime();
        return pool != null
                && pool.size() - pool.kept() > 1
                && (permit.share.isTrusted || (permit.share.isOfBranches && permit.isUrgent(now)))
                && !permit.share.nests
                && !permit.share.takesLocks
                && running.stream()
                        .filter(each -> each.isHolding || !each.share.callsExternalService())
                        .allMatch(each -> each.isStalled(now) && !each.share.nests);
    }

    private void sample(PoolLoad load) {
        long now = System.nanoTime();
        if (now - lastSample < CHECK_EVERY.toNanos()) {
            return;
        }
        lastSample = now;
        // One of the steps may be on the reserved connection.
        int ofSteps = (int)
                Math.max(0, running.stream().filter(each -> each.isConnected).count() - 1);
        int borrowed = Math.max(0, load.inUse() - load.kept() - ofSteps);
        for (BudgetShare share : active) {
            share.sample(
                    borrowed,
                    running.stream()
                            .filter(each -> each.share == share && !each.isHolding && !each.mayStillBorrow(now))
                            .count());
        }
    }

    synchronized BudgetShare shareOfServed(String destination) {
        return isLimited()
                ? served.computeIfAbsent(destination, any -> BudgetShare.forDeliveries())
                : BudgetShare.forDeliveries();
    }

    /**
     * Notes that a delivery borrows a connection. It waits if others have got its permit during an external call.
     * Returns false after an interrupt.
     */
    boolean beginHolding(BudgetPermit permit) {
        if (pool == null) {
            return true;
        }
        synchronized (this) {
            BudgetShare share = permit.share;
            BudgetLimits limits = limits();
            boolean hasCounted =
                    remove(permit) && !share.callsExternalService() && share.holding + share.unseen < limits.perKind();
            boolean isExpected = permit.mayStillBorrow(System.nanoTime());
            permit.isHolding = true;
            if (hasCounted && (isExpected || mayStart(permit, used(pool, limits), limits))) {
                add(permit);
                return true;
            }
        }
        return await(permit, FairShares.NO_LIMIT, () -> true);
    }

    void endHolding(BudgetPermit permit) {
        if (isLimited()) {
            synchronized (this) {
                remove(permit);
                permit.isHolding = false;
                add(permit);
                grant();
            }
        }
    }

    void leave(BudgetPermit permit) {
        if (isLimited()) {
            synchronized (this) {
                if (remove(permit) || waiting.remove(permit)) {
                    permit.granted.drainPermits();
                    grant();
                }
            }
        }
    }

    private void add(BudgetPermit permit) {
        running.add(permit);
        count(permit, 1);
    }

    private boolean remove(BudgetPermit permit) {
        boolean wasRunning = running.remove(permit);
        if (wasRunning) {
            count(permit, -1);
        }
        return wasRunning;
    }

    private void count(BudgetPermit permit, int change) {
        BudgetShare share = permit.share;
        if (permit.isHolding) {
            share.holding += change;
        } else {
            share.unseen += change;
        }
        if (share.holding + share.unseen == 0) {
            active.remove(share);
        } else {
            active.add(share);
        }
    }
}
