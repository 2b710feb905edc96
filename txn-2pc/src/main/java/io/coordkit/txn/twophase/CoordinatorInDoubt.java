package io.coordkit.txn.twophase;

import io.coordkit.txn.spi.InquiryEndpoint;
import io.coordkit.txn.twophase.internal.database.BranchXid;
import io.coordkit.txn.twophase.internal.database.OpenDatabase;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Completes prepared branches that coordinators have left in a database. All these coordinators use the same
 * transaction log, which knows the outcome. This includes branches that began when the log had another name.
 *
 * @param home the name of the transaction log
 * @param logs a map that contains only this log, by its name
 * @param onePhase null unless the coordinators commit in one phase
 */
record CoordinatorInDoubt(
        OpenDatabase database,
        String home,
        Map<String, InquiryEndpoint> logs,
        @Nullable OnePhaseCommit onePhase) implements InDoubtPolicy {
    private static final Duration LONG_AFTER = Duration.ofMinutes(1);

    @Override
    public String log(BranchXid xid) {
        return home;
    }

    @Override
    public String branchId(BranchXid xid) {
        return xid.branch();
    }

    @Override
    public String sentName(BranchXid xid) {
        return "";
    }

    /**
     * Returns false while this process has the branch's connection, because phase two then ends the branch. But if the
     * branch's deadline passed more than a minute ago, returns true. Always returns false for a one-phase commit.
     */
    @Override
    public boolean asksAbout(BranchXid xid) {
        return (!database.holds(xid) || xid.deadline().plus(LONG_AFTER).isBefore(Instant.now()))
                && (onePhase == null || !onePhase.mayBeCommittingAlone(database, xid));
    }

    @Override
    public void end(BranchXid xid, boolean commit) {
        database.endInDoubt(xid, commit);
    }
}
