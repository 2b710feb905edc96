package io.coordkit.txn.tcc;

import io.coordkit.internal.framework.Frameworks;
import io.coordkit.internal.framework.ThreadTransaction;
import io.coordkit.internal.framework.TransactionScope;
import io.coordkit.txn.LogUnavailableException;
import io.coordkit.txn.Outcome;
import io.coordkit.txn.OutcomeUnknownException;
import io.coordkit.txn.ReusedGidException;
import io.coordkit.txn.coordinator.internal.CoordinatorEngine;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * Rolls back the transaction around a TCC transaction that is aborted, or whose outcome is unknown. So the caller's writes
 * do not stay if a participant has refused. Thread-safe.
 */
final class CallerRollbacks {
    private final CoordinatorEngine coordinator;

    /**
     * An unknown outcome of these runs decides nothing yet, because {@code runOnce} may still find the commit. The value
     * says whether there was one.
     */
    private final Map<Awaited, Boolean> awaited = new ConcurrentHashMap<>();

    private record Awaited(Thread thread, ThreadTransaction caller, String gid) {
        Awaited(ThreadTransaction caller, String gid) {
            this(Thread.currentThread(), caller, gid);
        }
    }

    interface Call<T> {
        Outcome<T> run() throws InterruptedException;
    }

    CallerRollbacks(CoordinatorEngine coordinator) {
        this.coordinator = coordinator;
    }

    /** A confirm may need a row that the caller has locked. A wait for it could then make the caller time out. */
    static void afterCaller(Runnable wait) {
        caller().filter(open -> !open.isReadOnly()).ifPresentOrElse(open -> open.afterEnd(wait), wait);
    }

    /** Without a framework, a step decides for itself what an abort means. */
    private static Optional<ThreadTransaction> caller() {
        return TransactionScope.isRetried() ? Frameworks.transaction() : ThreadTransaction.current();
    }

    <T> Outcome<T> aroundRun(String gid, Call<T> call) throws InterruptedException {
        ThreadTransaction caller = caller().orElse(null);
        if (caller == null) {
            return call.run();
        }
        Optional<String> pending = caller.pendingRollback();
        if (pending.isPresent()) { // this one could commit without the caller's writes
            throw new IllegalStateException("Transaction '" + gid + "' was not run, because the transaction around it"
                    + " will be rolled back. Give each TCC transaction a transaction of its own. The cause of the"
                    + " rollback: " + pending.get());
        }
        try {
            return passOn(caller, call.run());
        } catch (InterruptedException e) { // frameworks commit after a checked exception
            caller.rollBack("Transaction '" + gid + "' was interrupted", e);
            throw e;
        } catch (RuntimeException e) {
            if (e instanceof ReusedGidException ? !noteUnknown(caller, gid) : mayBeAborted(gid, e)) {
                caller.rollBack("Transaction '" + gid + "' has failed", e);
            }
            throw e;
        }
    }

    Outcome<Void> aroundRunOnce(String gid, Call<Void> call) throws InterruptedException {
        ThreadTransaction caller = caller().orElse(null);
        if (caller == null) {
            return call.run();
        }
        Awaited run = new Awaited(caller, gid);
        awaited.put(run, false);
        try {
            return passOn(caller, call.run());
        } catch (Throwable e) { // the work may throw anything after its run
            if (e instanceof OutcomeUnknownException
                    || e instanceof ReusedGidException
                    || awaited.getOrDefault(run, false)) {
                rollBackUnknown(caller, gid, e);
            }
            throw e;
        } finally {
            awaited.remove(run);
        }
    }

    /** An exception before the first call to a participant aborts nothing, and the gid can be run again. */
    private boolean mayBeAborted(String gid, RuntimeException failure) {
        try {
            return !(failure instanceof LogUnavailableException)
                    && coordinator.abortCause(gid).isPresent();
        } catch (RuntimeException e) {
            failure.addSuppressed(e);
            return true;
        }
    }

    private <T> Outcome<T> passOn(ThreadTransaction caller, Outcome<T> outcome) {
        if (outcome instanceof Outcome.Aborted<T> aborted) {
            caller.rollBack("Transaction '" + aborted.gid() + "' was aborted: " + aborted.reason(), null);
        } else if (outcome instanceof Outcome.Unknown<T> unknown && !noteUnknown(caller, unknown.gid())) {
            rollBackUnknown(caller, unknown.gid(), unknown.cause());
        }
        return outcome;
    }

    /** Returns false if no {@code runOnce} will wait for the outcome. */
    private boolean noteUnknown(ThreadTransaction caller, String gid) {
        return awaited.replace(new Awaited(caller, gid), true) != null;
    }

    private static void rollBackUnknown(ThreadTransaction caller, String gid, @Nullable Throwable cause) {
        caller.rollBack("The outcome of transaction '" + gid + "' is unknown", cause);
    }
}
