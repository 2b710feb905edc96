package io.coordkit.internal.budget;

import io.coordkit.internal.WorkGate;
import io.coordkit.internal.admission.FairShares;
import java.sql.SQLException;
import java.time.Duration;
import java.util.concurrent.Semaphore;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** The right of one call to use a connection. One thread uses it, and the lock of its budget guards the fields. */
public final class BudgetPermit implements AutoCloseable {
    private static final Duration TIME_TO_BORROW = Duration.ofMillis(100);
    private static final ThreadLocal<@Nullable BudgetPermit> CURRENT = new ThreadLocal<>();

    final BudgetShare share;
    final int depth;
    final Semaphore granted = new Semaphore(0);
    private final ConnectionBudget budget;

    /** Whether the call is known to hold a connection. */
    boolean isHolding;

    /** Whether it has got that connection, so that the pool counts it. Needs no lock. */
    volatile boolean isConnected;

    /** Whether the call waits for the end of a saga. Needs no lock. */
    volatile boolean awaitsSaga;

    boolean isBeyondLimit;
    long since;

    /** When this call has waited long enough to take the last connection. */
    long urgentAt;

    /** The destination of a delivery from another service, whose pool is unknown until it begins a transaction. */
    private @Nullable String served;

    BudgetPermit(ConnectionBudget budget, BudgetShare share, int depth) {
        this.budget = budget;
        this.share = share;
        this.depth = depth;
        this.isHolding = !share.isOpaque;
    }

    /** Runs a delivery from another service. It takes a permit only {@link #inTransaction}. */
    public static <T> T serve(String destination, Supplier<T> delivery) {
        BudgetPermit none = new BudgetPermit(ConnectionBudget.NONE, BudgetShare.forDeliveries(), 0);
        none.served = destination;
        return none.run(delivery);
    }

    /** Runs the call on this thread, and then frees the permit. Calls that it makes are {@link Nesting nested}. */
    public <T> T run(Supplier<T> call) {
        Nesting inner = new Nesting(depth + 1);
        try {
            T result = asCurrent(() -> inner.call(call));
            share.isTrusted = true;
            return result;
        } finally {
            inner.end();
            close();
        }
    }

    private <T extends @Nullable Object, E extends Exception> T asCurrent(WorkGate.Work<T, E> work) throws E {
        BudgetPermit before = CURRENT.get();
        CURRENT.set(this);
        try {
            return work.run();
        } finally {
            CURRENT.set(before);
        }
    }

    /**
     * Runs a transaction on the budget's pool. A delivery that has counted as an external call first waits for a
     * permit. The application's own threads never wait.
     */
    public static <T extends @Nullable Object> T inTransaction(
            ConnectionBudget budget, WorkGate.Work<T, SQLException> transaction) throws SQLException {
        BudgetPermit permit = CURRENT.get();
        if (permit != null && permit.served != null) {
            try (BudgetPermit own = new BudgetPermit(budget, budget.shareOfServed(permit.served), 0)) {
                return own.<T, SQLException>asCurrent(() -> own.<T>holding(transaction));
            }
        }
        return permit == null || permit.budget != budget || permit.isHolding
                ? transaction.run()
                : permit.holding(transaction);
    }

    private <T extends @Nullable Object> T holding(WorkGate.Work<T, SQLException> transaction) throws SQLException {
        try {
            if (!budget.beginHolding(this)) {
                throw new SQLException("Interrupted while waiting for a connection. Other steps and deliveries use all"
                        + " that Coordkit may take from the pool. Look for a locked row, or enlarge the pool");
            }
            return transaction.run();
        } finally {
            isConnected = false;
            budget.endHolding(this);
        }
    }

    /** Notes that this thread's transaction has got its connection. */
    public static void connected() {
        BudgetPermit permit = CURRENT.get();
        if (permit != null && permit.isHolding) {
            permit.isConnected = true;
        }
    }

    /** Notes whether this thread's call waits for a saga, whose steps need permits but are not {@link Nesting nested}. */
    public static void awaitsSaga(boolean waits) {
        BudgetPermit permit = CURRENT.get();
        if (permit != null) {
            permit.awaitsSaga = waits;
            permit.share.nests = true;
        }
    }

    /** Notes that this thread's call makes a {@link Nesting nested} call. */
    public static void nests() {
        BudgetPermit permit = CURRENT.get();
        if (permit != null) {
            permit.share.nests = true;
        }
    }

    /** Notes that this thread's call uses a lock whose statements run on the budget's pool. */
    public static void takesLock(ConnectionBudget budget) {
        BudgetPermit permit = CURRENT.get();
        if (permit != null && permit.budget == budget) {
            permit.share.takesLocks = true;
        }
    }

    /** Whether this thread's call runs although the budget is full. */
    public static boolean isCurrentBeyondLimit() {
        BudgetPermit permit = CURRENT.get();
        return permit != null && permit.isBeyondLimit;
    }

    /** Whether the call may be about to borrow a connection that the pool does not count yet. */
    boolean mayStillBorrow(long now) {
        return isHolding ? !isConnected : now - since < TIME_TO_BORROW.toNanos();
    }

    boolean isUrgent(long now) {
        return now - urgentAt >= 0;
    }

    boolean isStalled(long now) {
        return now - since >= FairShares.STALL.toNanos();
    }

    /** Frees the permit. Idempotent. */
    @Override
    public void close() {
        budget.leave(this);
    }
}
