package io.coordkit.txn.coordinator.internal;

import static java.util.Objects.requireNonNull;

import io.coordkit.txn.AbortCause;
import io.coordkit.txn.AbortCode;
import io.coordkit.txn.TxnException;
import io.coordkit.txn.core.internal.LogRules;
import io.coordkit.txn.core.internal.sql.CommitAfterVotes;
import io.coordkit.txn.core.internal.sql.LastVotes;
import io.coordkit.txn.core.internal.sql.WorkBeforeVotes;
import io.coordkit.txn.spi.TxnBranch;
import io.coordkit.txn.spi.TxnFacts;
import io.coordkit.txn.spi.TxnProposal;
import io.coordkit.txn.spi.TxnRecord;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Objects;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Writes the decision of one transaction whose branches on MariaDB, or on the log's MySQL server, prepare last:
 *
 * <ol>
 *   <li>The other branches vote.
 *   <li>The local work runs, if there is any.
 *   <li>If one of the last branches is in the log's own database, the deciding connection locks the log's table.
 *   <li>The last branches prepare.
 *   <li>The decision commits.
 * </ol>
 *
 * <p><b>Dumps.</b> A dump locks the tables of a database one after the other. If it had the log's table and waited for a
 * prepared branch, neither could go on. With this order, either the dump waits for the decision, or the decision waits
 * with nothing prepared. At the transaction's timeout, the open branches are then rolled back, which frees the dump.
 *
 * <p><b>Shared locks.</b> MariaDB frees them at the prepare. With this order, they last until all other work has its locks.
 *
 * <p>Thread-safe.
 */
final class OrderedCommit<T> implements DecisionWriter<T>, LastVotes {
    /** The run's part of the last votes. */
    interface Voters {
        /** Asks the last branches once, and returns what their votes allow. */
        ProposedDecision ask();

        /** Notes that the run's caller was interrupted. That aborts the run, unless all have voted. */
        void interrupted();

        Duration timeLeft();
    }

    private final Set<String> last;
    private final @Nullable LocatedLog toLock;
    private final DecisionWriter<T> writer;
    private final CoordinatorRuntime runtime;
    private volatile @Nullable Voters voters;

    /** Why the commit was given up. No commit has been stored then, and none will be sent. */
    private volatile @Nullable ProposedDecision abort;

    /**
     * @param last the IDs of the last branches
     * @param toLock null if none of them is in the log's database
     */
    OrderedCommit(Set<String> last, @Nullable LocatedLog toLock, DecisionWriter<T> writer, CoordinatorRuntime runtime) {
        this.last = last;
        this.toLock = toLock;
        this.writer = writer;
        this.runtime = runtime;
    }

    @Override
    public boolean votesLast(TxnBranch branch) {
        return last.contains(branch.id());
    }

    /** Call this before a commit is proposed. */
    void askBy(Voters ofRun) {
        voters = ofRun;
    }

    @Override
    public TxnRecord decide(TxnProposal proposal, TxnFacts facts, T value, Duration left, Consumer<Throwable> failed) {
        if (!proposal.decision().isCommit()) {
            return writer.decide(proposal, facts, value, left, failed);
        }
        try {
            if (writer instanceof LocalWorkWriter<T> local) {
                return local.commit(
                        proposal, facts, new WorkBeforeVotes(FailedWork.of(local.work(), value), this), left);
            }
            TxnRecord commit = LogRules.newRecord(proposal);
            if (toLock != null && writeUnderLock(toLock, commit, facts)) {
                return commit;
            }
            collect();
        } catch (RuntimeException e) { // a framework may have wrapped ours
            ProposedDecision no = abort;
            if (no == null) {
                throw e;
            }
            TxnFacts cause = no.facts().tracedBy(facts.traceparent());
            return writer.decide(proposal.aborting(no.decision().reason()), cause, value, timeLeft(), failed);
        }
        return writer.decide(proposal, facts, value, timeLeft(), failed);
    }

    private boolean writeUnderLock(LocatedLog log, TxnRecord commit, TxnFacts facts) {
        CommitAfterVotes attempt = new CommitAfterVotes(log.tables(), this);
        return runtime.threads()
                .awaitLog(
                        () -> attempt.write(commit, runtime.log().withKind(facts), log.lease()),
                        timeLeft(),
                        requireNonNull(voters)::interrupted);
    }

    @Override
    public boolean locksLog() {
        return toLock != null;
    }

    @Override
    public Duration timeLeft() {
        return requireNonNull(voters).timeLeft();
    }

    @Override
    public void collect() {
        ProposedDecision allowed = Objects.requireNonNullElseGet(abort, requireNonNull(voters)::ask);
        if (!allowed.decision().isCommit()) {
            throw giveUp(allowed, null);
        }
    }

    @Override
    public TxnException logIsLocked(SQLException cause) {
        String reason = "the transaction log was locked or gave no connection, as during a dump";
        return giveUp(ProposedDecision.abort(AbortCause.of(AbortCode.LOG_UNAVAILABLE), reason), cause);
    }

    private TxnException giveUp(ProposedDecision why, @Nullable SQLException cause) {
        abort = why;
        return new TxnException(
                "The commit was not written, because " + why.decision().reason(), cause);
    }
}
