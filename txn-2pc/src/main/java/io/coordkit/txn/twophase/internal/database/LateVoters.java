package io.coordkit.txn.twophase.internal.database;

import static java.util.Objects.requireNonNull;

import io.coordkit.txn.coordinator.internal.LocatedLog;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/** The branches of a transaction that may have to prepare after everything else: those that write on MySQL or MariaDB. */
public final class LateVoters {
    private final List<XaBranch> branches;

    public LateVoters(List<XaBranch> all) {
        branches = all.stream()
                .filter(branch -> !branch.isReadOnly() && branch.connection().proximity() != null)
                .toList();
    }

    public Set<String> ids() {
        return branches.stream().map(branch -> branch.xid().branch()).collect(Collectors.toSet());
    }

    /** Whether one is on MariaDB, which frees shared locks at the prepare. On MySQL, a {@link MarkerRow} keeps them. */
    public boolean loseSharedLocks() {
        return branches.stream()
                .anyMatch(branch -> !branch.connection().server().detachesBranches());
    }

    /** Whether one is in the log's own database. Also true if the log has not said that it is elsewhere. */
    public boolean mayBeInDatabaseOf(LocatedLog log, Duration timeLeft) {
        return branches.stream()
                .anyMatch(branch -> requireNonNull(branch.connection().proximity())
                        .isInDatabaseOf(log, timeLeft)
                        .orElse(true));
    }
}
