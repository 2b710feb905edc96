package io.coordkit.txn.twophase.internal.database;

import static java.util.Objects.requireNonNull;

import io.coordkit.txn.coordinator.internal.LocatedLog;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** The branches of a transaction that may have to prepare after everything else: those that write on MySQL or MariaDB. */
public final class LateVoters {
    private final List<XaBranch> branches;

    public LateVoters(List<XaBranch> all) {
        branches = all.stream()
                .filter(branch -> !branch.isReadOnly() && branch.connection().proximity() != null)
                .toList();
    }

    /**
     * Returns the IDs of those that prepare last. MySQL on another server than the log's is not among them: it keeps its
     * locks, and cannot block a dump of the log. If it stalls, the transaction should wait without a connection of the log.
     *
     * @param log null if its place is unknown
     */
    public Set<String> ids(@Nullable LocatedLog log, Duration timeLeft) {
        return branches.stream()
                .filter(branch -> losesSharedLocks(branch)
                        || log == null
                        || proximity(branch).isOnServerOf(log, timeLeft).orElse(true))
                .map(branch -> branch.xid().branch())
                .collect(Collectors.toSet());
    }

    /** Whether one is on MariaDB, which frees shared locks at the prepare. On MySQL, a {@link MarkerRow} keeps them. */
    public boolean loseSharedLocks() {
        return branches.stream().anyMatch(LateVoters::losesSharedLocks);
    }

    private static boolean losesSharedLocks(XaBranch branch) {
        return !branch.connection().server().detachesBranches();
    }

    private static LogProximity proximity(XaBranch branch) {
        return requireNonNull(branch.connection().proximity());
    }

    /** Whether one is in the log's own database. Also true if the log has not said that it is elsewhere. */
    public boolean mayBeInDatabaseOf(LocatedLog log, Duration timeLeft) {
        return branches.stream()
                .anyMatch(branch ->
                        proximity(branch).isInDatabaseOf(log, timeLeft).orElse(true));
    }
}
