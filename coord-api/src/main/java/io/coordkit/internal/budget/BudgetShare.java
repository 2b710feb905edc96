package io.coordkit.internal.budget;

/**
 * One kind of work in one {@link ConnectionBudget}, whose lock guards all fields that are not volatile.
 *
 * <p>A step always holds a connection. A destination is <i>opaque</i>: it may borrow one unseen, or only call a mail
 * server. Its calls count, until the pool has shown for about a second that they hold no connections.
 */
public final class BudgetShare {
    private static final int SAMPLES_FOR_OUTSIDE = 10;

    final boolean isOpaque;
    final boolean isOfBranches;

    /** The running calls that are known to hold a connection. */
    int holding;

    /** The other running calls. */
    int unseen;

    /** Orders the kinds by when they last got a permit. */
    long lastTurn;

    /** Whether one of its calls has ever run a transaction or waited for a saga, and so needed a second connection. */
    volatile boolean nests;

    /** Whether one of its calls has ever used a lock in this pool's database. That needs a second connection too. */
    volatile boolean takesLocks;

    /** Whether {@link #nests} and {@link #takesLocks} are taken to be right, because a call has ended. */
    volatile boolean isTrusted;

    private int samplesOutside;

    private BudgetShare(boolean isOpaque, boolean isOfBranches) {
        this.isOpaque = isOpaque;
        this.isOfBranches = isOfBranches;
    }

    public static BudgetShare forSteps() {
        return new BudgetShare(false, false);
    }

    /** For the branches of transactions. A long wait would abort them. */
    public static BudgetShare forBranches() {
        return new BudgetShare(false, true);
    }

    public static BudgetShare forDeliveries() {
        return new BudgetShare(true, false);
    }

    boolean callsExternalService() {
        return samplesOutside >= SAMPLES_FOR_OUTSIDE;
    }

    /** The number of permits that this kind uses. */
    int used(BudgetLimits limits) {
        return holding + (callsExternalService() ? 0 : Math.min(unseen, limits.perKind()));
    }

    /**
     * Compares the unseen calls with the pool. A quick call holds its connection only for a part of its time.
     *
     * @param borrowed the connections in use, without the reserved ones and those of steps
     * @param slow how many of the unseen calls have had the time to borrow one
     */
    void sample(int borrowed, long slow) {
        if (unseen > 0) {
            int change = 2 * borrowed < unseen || borrowed < slow ? 1 : -1;
            samplesOutside = Math.max(0, Math.min(2 * SAMPLES_FOR_OUTSIDE, samplesOutside + change));
        }
    }
}
