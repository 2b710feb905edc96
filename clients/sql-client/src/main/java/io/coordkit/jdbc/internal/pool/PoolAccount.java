package io.coordkit.jdbc.internal.pool;

import io.coordkit.internal.budget.ConnectionBudget;
import io.coordkit.internal.budget.PoolLoad;
import java.lang.ref.WeakReference;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * What all clients together take from one pool, through whichever wrappers. The list is static, because clients that
 * share a pool may share nothing else. An account ends with its last client. Thread-safe.
 */
public final class PoolAccount implements PoolLoad {
    /** Guarded by itself. */
    private static final List<WeakReference<PoolAccount>> ALL = new ArrayList<>();

    private final ConnectionBudget budget = new ConnectionBudget(this);
    private final LocalWorkLimiter localWorkLimiter =
            new LocalWorkLimiter(() -> budget.limits().most());

    /** The connections that renewals keep although the pool is too small for {@link ReservedConnections}. */
    private final AtomicInteger keptByRenewals = new AtomicInteger();

    /** The connections that listen for notifications. They go back when others need them, so they lower no budget. */
    private final AtomicInteger listeners = new AtomicInteger();

    private final KnownPool pool;

    /** Set once a step has needed a connection that is prepared for its hook, which the reserved one is not. */
    private volatile boolean hasHookedSteps;

    private PoolAccount(KnownPool pool) {
        this.pool = pool;
    }

    @SuppressWarnings("ReferenceEquality") // the same object, not an equal one
    public static PoolAccount of(KnownPool pool) {
        synchronized (ALL) {
            ALL.removeIf(each -> each.refersTo(null));
            for (WeakReference<PoolAccount> each : ALL) {
                PoolAccount known = each.get();
                if (known != null && known.pool.identity() == pool.identity() && known.size() == pool.size()) {
                    return known;
                }
            }
            PoolAccount added = new PoolAccount(pool);
            ALL.add(new WeakReference<>(added));
            return added;
        }
    }

    public KnownPool pool() {
        return pool;
    }

    public ConnectionBudget budget() {
        return budget;
    }

    public LocalWorkLimiter localWorkLimiter() {
        return localWorkLimiter;
    }

    public AtomicInteger keptByRenewals() {
        return keptByRenewals;
    }

    public AtomicInteger listeners() {
        return listeners;
    }

    public void noteHookedStep() {
        hasHookedSteps = true;
    }

    @Override
    public int size() {
        return pool.size();
    }

    @Override
    public int kept() {
        return (int) ReservedConnections.uses(pool).count() + keptByRenewals.get();
    }

    @Override
    public boolean hasReservedForSteps() {
        return !hasHookedSteps && ReservedConnections.uses(pool).anyMatch(ConnectionUse.USER_CODE::equals);
    }

    @Override
    public int inUse() {
        return Math.max(0, pool.inUse() - listeners.get());
    }

    @Override
    public boolean hasIdle() {
        return pool.hasIdle();
    }
}
