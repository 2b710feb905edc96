package io.coordkit.txn.coordinator.internal;

import io.coordkit.internal.logging.Runbook;
import io.coordkit.internal.sql.SqlFailureKind;
import io.coordkit.txn.core.internal.sql.LogDatabase;
import io.coordkit.txn.core.internal.sql.SqlLogAccess;
import io.coordkit.txn.spi.TxnBranch;
import io.coordkit.txn.spi.TxnProposal;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Rolls back a run's branches in the coordinator's own databases if the log's table is locked. A dump may hold that lock
 * while it waits for one of these branches, and no server detects this deadlock.
 *
 * <p>This is the only rollback before the abort is stored. It needs proof that this run's commit is not stored and never
 * will be. A lost answer or a cancel proves nothing. Branches at participants stay, because an earlier run of the same
 * gid may have committed them. Thread-safe.
 */
final class LockedLogRollback {
    private static final Logger log = LoggerFactory.getLogger(LockedLogRollback.class);

    private final TxnProposal run;
    private final CoordinatorRuntime runtime;
    private final Consumer<List<TxnBranch>> rollback;

    /** True from the proof until the rollback. */
    private final AtomicBoolean isAllowed = new AtomicBoolean();

    LockedLogRollback(TxnProposal run, CoordinatorRuntime runtime, Consumer<List<TxnBranch>> rollback) {
        this.run = run;
        this.runtime = runtime;
        this.rollback = rollback;
    }

    /** Gets the failure with which the write of the run's own decision has ended. No attempt follows. */
    void decisionFailed(Throwable failure) {
        // Another log, or a wrapper, may have made attempts that its failure does not show.
        if (runtime.log().access() instanceof SqlLogAccess && LogDatabase.hasStoredNothing(failure)) {
            isAllowed.set(true);
            abortFailed(failure);
        }
    }

    /** Gets the failure of a later attempt to store the abort. */
    void abortFailed(Throwable failure) {
        List<TxnBranch> own = run.branches().stream()
                .filter(branch -> runtime.participants().get(branch.participant()) instanceof OwnDatabase)
                .toList();
        if (!own.isEmpty() && SqlFailureKind.of(failure) == SqlFailureKind.LOCK_TIMEOUT && isAllowed.getAndSet(false)) {
            log.warn(
                    "Transaction {}: its branches in this coordinator's databases are rolled back, because a lock keeps"
                            + " the log from storing its decision. The likely cause is a mysqldump without"
                            + " --single-transaction, or another LOCK TABLES. {}",
                    run.gid(),
                    Runbook.FAILING_COORDINATOR.see());
            rollback.accept(own);
        }
    }
}
