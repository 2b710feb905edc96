package io.coordkit.txn.coordinator.internal;

import io.coordkit.txn.AbortCode;
import io.coordkit.txn.core.internal.BranchCodec;
import io.coordkit.txn.core.internal.LogRules;
import io.coordkit.txn.spi.TxnBranch;
import io.coordkit.txn.spi.TxnFacts;
import io.coordkit.txn.spi.TxnProposal;
import io.coordkit.txn.spi.TxnRecord;
import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;

/**
 * Writes the decision of one transaction in the commit of a branch that is in the log's own database. That branch votes
 * last, and is not prepared: it inserts the log's row and commits in one phase. With two databases, this takes three
 * forced writes instead of five.
 *
 * <p><b>One decider.</b> Recovery inserts its abort under the same primary key. If the abort comes first, the branch's
 * insert fails. If it comes second, it waits for the branch's commit, and then reads it.
 *
 * <p><b>Doubt.</b> Only a confirmed commit skips the ordinary write to the log. If the answer is lost or late, the branch
 * has no vote, so the coordinator proposes an abort. The log then either returns the commit, or excludes it for good. A
 * plain read could do neither, because the commit may still be on its way. Nor does a later yes count, unless the insert was
 * rejected: MySQL lists a one-phase commit as prepared while it waits for a replica, although a failover can still undo it.
 *
 * <p><b>Interrupts.</b> An interrupt of the caller cancels the commit on the server. A cancelled commit is in doubt even
 * if it reports success, because the cancel may have ended its wait for a synchronous standby.
 *
 * <p><b>Recovery.</b> The row lists the deciding branch like any other. Its database does not know that branch as
 * prepared, which every coordinator takes for "already committed".
 *
 * <p>Source: Samaras, Britton, Citron and Mohan, "Two-Phase Commit Optimizations and Tradeoffs in the Commercial
 * Environment", 1993, for the last agent.
 */
final class LastResourceCommit<T> implements DecisionWriter<T> {
    /** A larger row could fill the socket's buffer, and no timeout ends a write to a silent server. */
    private static final int MAX_BRANCH_BYTES = 8_192;

    private final DecidingBranch deciding;
    private final LocatedLog log;
    private final CoordinatorRuntime runtime;

    LastResourceCommit(DecidingBranch deciding, LocatedLog log, CoordinatorRuntime runtime) {
        this.deciding = deciding;
        this.log = log;
        this.runtime = runtime;
    }

    /** Whether the decision is small enough for the caller's thread to send it. */
    static boolean fits(List<TxnBranch> branches) {
        return BranchCodec.size(branches) <= MAX_BRANCH_BYTES;
    }

    @Override
    public boolean votesLast(TxnBranch branch) {
        return branch.id().equals(deciding.id());
    }

    @Override
    public void beforeLastVote(TxnProposal commit, TxnFacts facts) {
        deciding.decideWith(log.tables()
                .table()
                .insertInBranch(LogRules.newRecord(commit), runtime.log().withKind(facts), log.location()));
    }

    @Override
    public TxnRecord decide(TxnProposal proposal, TxnFacts facts, T value, Duration left, Consumer<Throwable> failed) {
        if (!proposal.decision().isCommit()) {
            deciding.abandon(); // the abort would wait for the row of a blocked commit, and then lose against it
        }
        DecisionWriter<T> inLog = DecisionWriter.inLog(runtime);
        if (!deciding.mayHaveDecided()) {
            return inLog.decide(proposal, facts, value, left, failed);
        }
        if (!proposal.decision().isCommit()) {
            return inLog.decide(proposal, facts, value, left, failure -> {});
        }
        return deciding.hasDecided()
                ? LogRules.newRecord(proposal)
                : inLog.decide(
                        proposal.aborting("the last-resource commit got no answer"),
                        facts.abortedBy(AbortCode.LOG_UNAVAILABLE, ""),
                        value,
                        left,
                        failure -> {});
    }
}
