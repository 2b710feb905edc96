package io.coordkit.txn.coordinator.internal;

import io.coordkit.txn.TxnException;
import io.coordkit.txn.internal.OtherWorkException;
import io.coordkit.txn.spi.TxnBranch;
import io.coordkit.txn.spi.TxnRecord;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Optional;

/**
 * Tells the retry of a committed transaction from other work that reuses its gid. A retry may have other requests and
 * more or fewer branches. But it has the same kind, and it shares a participant with the commit if both have branches.
 */
final class DuplicateGidCheck {
    private DuplicateGidCheck() {}

    /**
     * Checks that the commit may be reported as the outcome of a later run.
     *
     * @param participants those of the later run, without the read-only ones
     * @throws TxnException if the commit belongs to other work, or the log does not answer
     */
    static void requireSameWork(CoordinatorRuntime runtime, TxnRecord commit, Collection<String> participants) {
        String gid = commit.gid();
        requireSameKind(runtime, gid);
        List<String> committed = participants(commit.branches());
        if (!committed.isEmpty() && !participants.isEmpty() && Collections.disjoint(committed, participants)) {
            throw new OtherWorkException(gid, "with the participants " + committed + " instead of " + participants);
        }
    }

    /** As {@link #requireSameWork}, for a run whose participants are unknown. */
    static void requireSameKind(CoordinatorRuntime runtime, String gid) {
        Optional<String> kind = runtime.threads().askLog(() -> runtime.log().otherKind(gid));
        if (kind.isPresent()) {
            throw new OtherWorkException(gid, "as a transaction of the kind '" + kind.get() + "'");
        }
    }

    static List<String> participants(List<TxnBranch> branches) {
        return branches.stream().map(TxnBranch::participant).distinct().toList();
    }
}
