package io.coordkit.internal.budget;

/** What a {@link ConnectionBudget} knows about its pool. The numbers may change. No method blocks. */
public interface PoolLoad {
    /** The greatest number of connections; 0 if that is unknown or unlimited. */
    int size();

    /** The number of reserved connections that Coordkit keeps. */
    int kept();

    /** Whether one of them is for the application's code. */
    boolean hasReservedForSteps();

    /** The number of borrowed connections, with the reserved ones; 0 if that is unknown. */
    int inUse();

    /** Whether the pool is known to have a free connection. Then no borrower waits unseen. */
    boolean hasIdle();
}
