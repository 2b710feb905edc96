package io.coordkit.internal.budget;

/**
 * The numbers of permits in a {@link ConnectionBudget}. Each is at least one. Immutable.
 *
 * @param most leaves a tenth of the pool to the application, and at least one connection
 * @param usual leaves as many again to nested work, and to kinds that run nothing
 * @param perKind what one kind of work may take
 */
public record BudgetLimits(int most, int usual, int perKind) {
    static final BudgetLimits NONE = new BudgetLimits(Integer.MAX_VALUE, Integer.MAX_VALUE, Integer.MAX_VALUE);

    static BudgetLimits of(PoolLoad pool) {
        int size = pool.size();
        if (size == 0) {
            return NONE;
        }
        int tenth = Math.max(1, size / 10);
        int most = Math.max(1, size - pool.kept() - tenth);
        int usual = Math.max(1, most - tenth);
        return new BudgetLimits(most, usual, usual > 2 ? usual - 1 : usual);
    }
}
