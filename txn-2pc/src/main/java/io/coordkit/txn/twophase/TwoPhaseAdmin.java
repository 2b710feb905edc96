package io.coordkit.txn.twophase;

import io.coordkit.internal.health.HealthSource;
import io.coordkit.txn.TxnAdmin;
import io.coordkit.txn.TxnDetails;
import io.coordkit.txn.TxnState;
import io.coordkit.txn.TxnStatus;
import io.coordkit.txn.internal.TxnOperatorView;
import io.coordkit.txn.internal.XaAccess;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Administration for two-phase commit, where a database may commit a transaction alone, in one phase. {@link #show} and
 * {@link #force} also find such transactions. Lists do not contain them, because they are finished and not in the
 * transaction log. Their outcome cannot be changed.
 */
record TwoPhaseAdmin(TxnAdmin log, XaAccess databases) implements TxnAdmin, TxnOperatorView.Source, HealthSource {
    @Override
    public List<String> problems() {
        return HealthSource.problemsOf(log);
    }

    @Override
    public boolean recoversWithStore() {
        return log instanceof HealthSource source && source.recoversWithStore();
    }

    @Override
    public TxnOperatorView operatorView() {
        return ((TxnOperatorView.Source) log).operatorView().with(databases);
    }

    @Override
    public List<TxnStatus> list(Set<TxnState> states, Duration minAge, int limit) {
        return log.list(states, minAge, limit);
    }

    @Override
    public List<TxnStatus> needingAttention(int limit) {
        return log.needingAttention(limit);
    }

    @Override
    public Optional<TxnDetails> show(String gid) {
        return log.show(gid)
                .or(() -> databases
                        .committedAlone(gid)
                        .map(status -> new TxnDetails(status, 1, "its database alone", List.of())));
    }

    @Override
    public boolean retry(String gid) {
        return log.retry(gid);
    }

    @Override
    public TxnStatus force(String gid, boolean commit, String reason) {
        TxnAdmin.requireReason(reason);
        if (log.show(gid).isPresent()) {
            return log.force(gid, commit, reason);
        }
        Optional<TxnStatus> standing =
                commit ? databases.committedAlone(gid) : databases.preventAlone(gid, "forced: " + reason);
        if (standing.isEmpty()) {
            return log.force(gid, commit, reason);
        }
        if (!commit) {
            throw new IllegalStateException(
                    "Transaction '" + gid + "' cannot be aborted: its database has already" + " committed it");
        }
        return standing.get();
    }
}
