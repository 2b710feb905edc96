package io.coordkit.txn.core.internal.participant;

import io.coordkit.internal.sql.Dialect;
import io.coordkit.txn.spi.BranchCall;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/**
 * Lets only one thread of a participant use the row of a branch at a time, if the database needs that. Thread-safe.
 *
 * <p>H2 can damage a row if one transaction rolls back while another one waits for that row. A refused call rolls back,
 * so two calls of one branch could block that branch for ever. With other databases, the lock on the row is enough.
 */
public final class BranchTurns {
    private final boolean needed;
    /** Has an entry for each branch that is in use. Its latch opens when the entry is removed. */
    private final ConcurrentMap<Branch, CountDownLatch> inUse = new ConcurrentHashMap<>();

    private record Branch(String gid, String id) {}

    public BranchTurns(Dialect dialect) {
        this(dialect.damagesAwaitedRows());
    }

    private BranchTurns(boolean needed) {
        this.needed = needed;
    }

    /** Returns turns that do not depend on the database. */
    public static BranchTurns always() {
        return new BranchTurns(true);
    }

    /**
     * Runs the work when no other thread uses the branch, and returns its result. Returns empty without running the
     * work if the branch stays in use for {@code maxWait}, or if this thread is interrupted while it waits.
     */
    public <T> Optional<T> run(String gid, String id, Duration maxWait, Supplier<T> work) {
        if (!needed) {
            return Optional.of(work.get());
        }
        Branch branch = new Branch(gid, id);
        CountDownLatch ended = new CountDownLatch(1);
        if (!take(branch, ended, maxWait)) {
            return Optional.empty();
        }
        try {
            return Optional.of(work.get());
        } finally {
            inUse.remove(branch);
            ended.countDown();
        }
    }

    /** As {@link #run}, for several branches. Returns empty at once if one of them is in use. */
    public <T> Optional<T> runIfFree(List<BranchCall> calls, Supplier<T> work) {
        if (!needed || calls.isEmpty()) {
            return Optional.of(work.get());
        }
        BranchCall first = calls.get(0);
        return run(first.gid(), first.branch(), Duration.ZERO, () -> runIfFree(calls.subList(1, calls.size()), work))
                .orElse(Optional.empty());
    }

    private boolean take(Branch branch, CountDownLatch mine, Duration maxWait) {
        long deadline = System.nanoTime() + maxWait.toNanos();
        try {
            while (true) {
                CountDownLatch other = inUse.putIfAbsent(branch, mine);
                if (other == null) {
                    return true;
                }
                if (!other.await(deadline - System.nanoTime(), TimeUnit.NANOSECONDS)) {
                    return false;
                }
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return false;
        }
    }
}
