package io.coordkit.txn.coordinator.internal;

import io.coordkit.txn.Outcome;
import io.coordkit.txn.spi.TxnBranch;
import io.coordkit.txn.spi.TxnFacts;
import io.coordkit.txn.spi.TxnRecord;
import java.util.Collection;
import java.util.List;
import java.util.function.Predicate;

/**
 * The commit that a run has found for its gid. Another run has made it, or this one, whose answer was lost. Immutable.
 *
 * @param isFinished whether all branches are known to have committed
 */
public record EarlierCommit(String gid, List<TxnBranch> branches, TxnFacts facts, boolean isFinished) {
    /** Returns a commit that one database has made alone, with this {@link TxnFacts#value}. */
    public static EarlierCommit inOnePhase(String gid, String value) {
        return new EarlierCommit(gid, List.of(), TxnFacts.NONE.withValue(value), true);
    }

    /** @throws io.coordkit.txn.TxnException if the log does not answer */
    static EarlierCommit read(CoordinatorRuntime runtime, TxnRecord entry) {
        TxnFacts facts =
                runtime.threads().askLog(() -> runtime.log().facts(entry.gid())).orElse(TxnFacts.NONE);
        return new EarlierCommit(
                entry.gid(), entry.branches(), facts, entry.state().isFinished());
    }

    /** False if a release up to 8 has made the commit, or if the table lacked the column then. */
    boolean hasValue() {
        return !facts.value().isEmpty();
    }

    /**
     * Returns the outcome of the run.
     *
     * @param participants those of the run, without the read-only ones
     * @param mayBeReadOnly see {@link RunRequests#differenceFrom}
     * @throws io.coordkit.txn.ReusedGidException if the run is other work
     * @throws io.coordkit.txn.AlreadyCommittedException if the committed value cannot be returned
     */
    <T> Outcome<T> answer(
            RunValue<T> run,
            Collection<String> participants,
            Predicate<TxnBranch> mayBeReadOnly,
            Phase2Wait wait,
            CoordinatorRuntime runtime) {
        if (hasValue() && facts.value().equals(run.text())) {
            return new Outcome.Committed<>(gid, run.ofBody());
        }
        DuplicateGidCheck.requireSameKind(runtime, gid, facts);
        DuplicateGidCheck.requireCommonParticipant(this, participants);
        if (run.stored() != null) {
            return wait.forStoredValue(isFinished, run.stored());
        }
        DuplicateGidCheck.requireSameRequests(this, run, mayBeReadOnly);
        return new Outcome.Committed<>(gid, hasValue() ? ValueText.read(gid, facts.value(), run) : run.ofBody(), true);
    }
}
