package io.coordkit.txn.tcc;

import io.coordkit.internal.framework.ApplicationFramework;
import io.coordkit.internal.framework.ApplicationFramework.Caller;
import io.coordkit.txn.Outcome;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Rolls back the JTA transaction around a TCC transaction that is not known to have committed. So the caller's writes
 * do not stay if a participant has refused. Thread-safe.
 */
final class CallerRollbacks {
    private static final Logger log = LoggerFactory.getLogger(TccCoordinator.class);

    private final ApplicationFramework framework;
    /** An unknown outcome of these runs decides nothing yet, because {@code runOnce} may still find the commit. */
    private final Set<Awaited> awaited = ConcurrentHashMap.newKeySet();

    private record Awaited(Caller caller, String gid) {}

    interface Call<T> {
        Outcome<T> run() throws InterruptedException;
    }

    CallerRollbacks(ApplicationFramework framework) {
        this.framework = framework;
    }

    /** A confirm may need a row that the caller has locked. A wait for it could then make the caller time out. */
    void afterCaller(Runnable wait) {
        framework.afterEnd(wait);
    }

    <T> Outcome<T> aroundRun(String gid, Call<T> call) throws InterruptedException {
        Optional<Caller> caller = framework.caller();
        if (caller.isEmpty()) {
            return call.run();
        }
        if (caller.get().isRollbackOnly()) {
            throw new IllegalStateException("Transaction '" + gid + "' was not run, because the JTA transaction around"
                    + " it will be rolled back. Give each TCC transaction its own JTA transaction");
        }
        return rollBackUnlessCommitted(caller.get(), gid, call);
    }

    Outcome<Void> aroundRunOnce(String gid, Call<Void> call) throws InterruptedException {
        Optional<Caller> caller = framework.caller();
        if (caller.isEmpty()) {
            return call.run();
        }
        Awaited run = new Awaited(caller.get(), gid);
        awaited.add(run);
        try {
            return rollBackUnlessCommitted(caller.get(), gid, call);
        } finally {
            awaited.remove(run);
        }
    }

    private <T> Outcome<T> rollBackUnlessCommitted(Caller caller, String gid, Call<T> call)
            throws InterruptedException {
        boolean mayCommit = false;
        try {
            Outcome<T> outcome = call.run();
            mayCommit = outcome instanceof Outcome.Committed
                    || (outcome instanceof Outcome.Unknown && awaited.contains(new Awaited(caller, gid)));
            return outcome;
        } finally {
            if (!mayCommit && !caller.isRollbackOnly()) {
                caller.setRollbackOnly();
                log.info("Transaction '{}' is not known to have committed, so its JTA caller will be rolled back", gid);
            }
        }
    }
}
