package io.coordkit.txn.coordinator.internal;

import io.coordkit.txn.ReusedGidException;
import io.coordkit.txn.internal.OtherWorkException;
import io.coordkit.txn.spi.TxnBranch;
import io.coordkit.txn.spi.TxnFacts;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/** Tells the retry of a committed transaction from other work that reuses its gid. */
final class DuplicateGidCheck {
    private DuplicateGidCheck() {}

    /** Rejects a commit of another kind of coordinator. */
    static void requireSameKind(CoordinatorRuntime runtime, String gid, TxnFacts facts) {
        Optional<String> kind = runtime.log().otherKind(facts);
        if (kind.isPresent()) {
            throw new OtherWorkException(gid, "as a transaction of the kind '" + kind.get() + "'");
        }
    }

    /**
     * Rejects a run that shares no participant with the commit, if both have branches.
     *
     * @param participants those of the later run, without the read-only ones
     */
    static void requireCommonParticipant(EarlierCommit commit, Collection<String> participants) {
        List<String> committed = participants(commit.branches());
        if (!committed.isEmpty() && !participants.isEmpty() && Collections.disjoint(committed, participants)) {
            throw new OtherWorkException(
                    commit.gid(), "with the participants " + committed + " instead of " + participants);
        }
    }

    /** Rejects a run with other requests; see {@link RunRequests#differenceFrom}. */
    static void requireSameRequests(EarlierCommit commit, RunValue<?> run, Predicate<TxnBranch> mayBeReadOnly) {
        Optional<String> participant =
                run.requests().differenceFrom(commit.branches(), run.failure() == null, mayBeReadOnly);
        if (participant.isPresent()) {
            throw new ReusedGidException(
                    commit.gid(),
                    OtherWorkException.message(
                                    commit.gid(), "with other requests to participant '" + participant.get() + "'")
                            + ". If it is a retry whose request has a new time or ID, use runOrLoad or runOnce",
                    run.failure());
        }
    }

    static List<String> participants(List<TxnBranch> branches) {
        return branches.stream().map(TxnBranch::participant).distinct().toList();
    }
}
