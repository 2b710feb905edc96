package io.coordkit.txn.saga;

import io.coordkit.internal.admission.SharedPool;
import io.coordkit.internal.budget.BudgetShare;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * The share that one step has of some threads: those of all local steps, of one participant, or of its external
 * service. It admits a few sagas for each thread. All others wait in the database. Thread-safe.
 */
final class StepPool {
    private static final int PERMITS_PER_THREAD = 8;

    /** Kept for sagas from the database, which new sagas would otherwise overtake for as long as the load lasts. */
    private static final int RESERVED_PER_THREAD = 2;

    /** Only a local step uses it. */
    final BudgetShare connections = BudgetShare.forSteps();

    private final SharedPool executor;
    private final int threads;
    private final Runnable whenFree;
    private final AtomicInteger admitted = new AtomicInteger();
    private final AtomicBoolean isWanted = new AtomicBoolean();

    /** @param whenFree runs once after each {@link #callWhenFree} */
    StepPool(SharedPool executor, int threads, Runnable whenFree) {
        this.executor = executor;
        this.threads = threads;
        this.whenFree = whenFree;
    }

    int permits() {
        return threads * PERMITS_PER_THREAD;
    }

    /** Whether a scan of the database is worth its cost. */
    boolean hasRoom() {
        return permits() - admitted.get() >= threads * RESERVED_PER_THREAD;
    }

    /** Takes a permit, which the caller must {@link #leave}. Returns false if there is none. */
    boolean tryEnter(boolean hasWaited) {
        int limit = hasWaited ? permits() : permits() - threads * RESERVED_PER_THREAD;
        return admitted.getAndUpdate(count -> count < limit ? count + 1 : count) < limit;
    }

    void leave() {
        admitted.decrementAndGet();
        callIfFree();
    }

    void callWhenFree() {
        isWanted.set(true);
        callIfFree();
    }

    private void callIfFree() {
        if (isWanted.get() && hasRoom() && isWanted.getAndSet(false)) {
            whenFree.run();
        }
    }

    /** Returns false if the pool is shut down. */
    boolean execute(Runnable task) {
        return executor.execute(this, task);
    }

    /** Whether the task of this thread may run this step here. If not, it must call {@link #execute}, and end. */
    boolean continueHere() {
        return executor.continueAs(this);
    }
}
