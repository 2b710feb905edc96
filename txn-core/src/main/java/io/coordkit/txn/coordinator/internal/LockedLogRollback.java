package io.coordkit.txn.coordinator.internal;

import io.coordkit.internal.logging.Runbook;
import io.coordkit.txn.core.internal.sql.LogDatabase;
import io.coordkit.txn.core.internal.sql.SqlLogAccess;
import io.coordkit.txn.spi.TxnBranch;
import io.coordkit.txn.spi.TxnProposal;
import java.util.List;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Rolls back a run's branches in the coordinator's own databases if the log's table on MySQL or MariaDB is locked. A dump
 * may hold that lock while it waits for one of these branches, and no server detects this deadlock. An {@link
 * OrderedCommit} avoids it for branches in the log's own database. But a branch elsewhere can write there too. If the dump
 * stops the application, its pool has no connection either, and the log's failure is then only that.
 *
 * <p>This is the only rollback of a prepared branch before the abort is stored. It needs proof that this run's commit is not
 * stored and never will be. A lost answer or a cancel proves nothing. Branches at participants stay, because an earlier run
 * of the same gid may have committed them.
 */
record LockedLogRollback(TxnProposal run, CoordinatorRuntime runtime, Consumer<List<TxnBranch>> rollback) {
    private static final Logger log = LoggerFactory.getLogger(LockedLogRollback.class);

    /** Gets the failure with which the write of the run's own decision has ended. No attempt to commit follows. */
    void decisionFailed(Throwable failure) {
        List<TxnBranch> own = run.branches().stream()
                .filter(branch -> runtime.participants().get(branch.participant()) instanceof OwnDatabase)
                .toList();
        // Another log, or a wrapper, may have made attempts that its failure does not show.
        if (!own.isEmpty()
                && runtime.log().access() instanceof SqlLogAccess tables
                && tables.isOnMySql()
                && LogDatabase.hasStoredNothing(failure)) {
            log.warn(
                    "Transaction {}: its branches in this coordinator's databases are rolled back, because a lock keeps"
                            + " the log from storing its decision, or the log gets no connection. Look for a mysqldump"
                            + " without --single-transaction, or another LOCK TABLES. {}",
                    run.gid(),
                    Runbook.FAILING_COORDINATOR.see());
            rollback.accept(own);
        }
    }
}
