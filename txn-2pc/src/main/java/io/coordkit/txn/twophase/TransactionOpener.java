package io.coordkit.txn.twophase;

import io.coordkit.internal.framework.Branches;
import io.coordkit.internal.framework.TransactionConnections;
import io.coordkit.time.Scheduler;
import io.coordkit.txn.coordinator.internal.CoordinatorEngine;
import io.coordkit.txn.coordinator.internal.TxnStart;
import io.coordkit.txn.coordinator.internal.TxnTerms;
import io.coordkit.txn.twophase.internal.database.OpenDatabase;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;

/**
 * Opens the two-phase commits of one coordinator. Thread-safe.
 *
 * @param serial counts the branches of the coordinator
 */
record TransactionOpener(
        CommitPlanner planner,
        Map<String, OpenDatabase> databases,
        EarlierRuns earlierRuns,
        Scheduler scheduler,
        AtomicInteger serial,
        AtomicBoolean isClosed) {

    CoordinatorEngine coordinator() {
        return planner.coordinator();
    }

    /** Opens a transaction, whose timeout counts from now. Throws as {@link CoordinatorEngine#start}. */
    OpenTransaction open(String gid, TxnTerms terms) {
        TxnStart start = coordinator().start(terms);
        earlierRuns.runsAgain(gid);
        if (planner.unknown() != null) {
            planner.unknown().runsAgain(gid);
        }
        return open(gid, start, new TransactionConnections(), XaTransaction.Manner.OF_RUN);
    }

    /** Opens the transaction of a framework. It needs the log only if it gets several branches. */
    Branches openManaged(String gid, TxnTerms terms, TransactionConnections connections, XaTransaction.Manner manner) {
        return new ManagedBranches(open(gid, coordinator().startWithoutLog(terms), connections, manner));
    }

    private OpenTransaction open(
            String gid, TxnStart start, TransactionConnections connections, XaTransaction.Manner manner) {
        TxnTerms terms = start.terms();
        long deadline = scheduler.nanoTime() + terms.timeout().toNanos();
        Supplier<Duration> timeLeft = () -> Duration.ofNanos(Math.max(0, deadline - scheduler.nanoTime()));
        XaTransaction tx =
                new XaTransaction(gid, coordinator(), databases, start, timeLeft, serial, connections, manner);
        return new OpenTransaction(tx, scheduler.schedule(terms.timeout(), tx::expire), planner, earlierRuns);
    }
}
