package io.coordkit.txn.twophase;

import io.coordkit.internal.sql.RowUpdate;
import io.coordkit.txn.coordinator.internal.CoordinatorEngine;
import io.coordkit.txn.coordinator.internal.DecidingBranch;
import io.coordkit.txn.core.internal.LogLocation;
import io.coordkit.txn.spi.TxnBranch;
import io.coordkit.txn.twophase.internal.database.XaBranch;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/** The branch that commits together with its transaction's decision, because the log is in its database. */
record LastResource(XaBranch branch) implements DecidingBranch {
    /**
     * Returns a runner for last-resource commit; empty if all branches must be prepared. Call this on the thread that
     * will run the transaction, after its body.
     *
     * @param all all branches of the transaction
     * @param inDatabases those in the coordinator's own databases
     */
    static <T> Optional<CoordinatorEngine.Runner<T>> runner(
            CoordinatorEngine coordinator,
            List<TxnBranch> all,
            List<XaBranch> inDatabases,
            Supplier<Duration> timeLeft) {
        Optional<LogLocation> log = coordinator.logLocation(all);
        for (XaBranch branch : inDatabases) {
            if (log.isPresent() && branch.keepOpenToDecideIn(log.get())) {
                // The caller would only wait for a single vote. With more, it must stay free to notice a refusal.
                (all.size() == 2 ? inDatabases : List.of(branch)).forEach(each -> each.voteOnThisThread(timeLeft));
                return Optional.of(coordinator.decidedBy(new LastResource(branch), log.get()));
            }
        }
        return Optional.empty();
    }

    @Override
    public String id() {
        return branch.xid().branch();
    }

    @Override
    public void decideWith(RowUpdate insert) {
        branch.decideWith(insert);
    }

    @Override
    public boolean hasDecided() {
        return branch.hasDecided();
    }
}
