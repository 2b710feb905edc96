package io.coordkit.txn.core.internal;

import io.coordkit.txn.AbortCode;
import io.coordkit.txn.spi.Decision;
import io.coordkit.txn.spi.TxnBranch;
import io.coordkit.txn.spi.TxnFacts;
import io.coordkit.txn.spi.TxnProposal;
import java.util.List;
import java.util.Optional;

/**
 * The largest decision that a log can write. A larger decision would fail at every attempt, so the log writes an abort
 * without branches instead. A database may also reject smaller decisions, because a driver may send two bytes for one
 * byte of a payload. Immutable.
 *
 * @param bytes the limit for the encoded branches
 * @param name the name of the limit, for messages
 */
public record DecisionLimit(long bytes, String name) {
    /** The limit of a log in files: 64 MiB, the same as the default of MySQL 8. */
    public static final DecisionLimit FILES = new DecisionLimit(64 << 20, "a log in files");

    /** Returns why a decision about these branches is too large; empty if it is small enough. */
    public Optional<String> exceededBy(List<TxnBranch> branches) {
        long size = BranchCodec.size(branches);
        return size <= bytes
                ? Optional.empty()
                : Optional.of(
                        "its " + branches.size() + " branches take " + size + " bytes in the log, and the limit is "
                                + bytes + " (" + name + "): enlist references to the data instead of the data");
    }

    /**
     * Returns the abort that is written instead of a decision that is too large.
     *
     * @param why the reason of the abort, if the decision is a commit
     */
    public static Replacement replace(TxnProposal tooLarge, TxnFacts facts, String why) {
        boolean commit = tooLarge.decision().isCommit();
        Decision abort = commit ? Decision.abort(why) : tooLarge.decision();
        return new Replacement(
                new TxnProposal(tooLarge.gid(), abort, tooLarge.deadline(), tooLarge.coordinator(), List.of()),
                commit ? facts.abortedBy(AbortCode.TOO_LARGE, "") : facts);
    }

    /**
     * The decision that is written instead of one that is too large: an abort without branches. The coordinator cancels
     * the branches that it has already called. If it dies before that, the participants ask for the outcome.
     */
    public record Replacement(TxnProposal abort, TxnFacts facts) {}
}
