package io.coordkit.txn.coordinator.internal;

import io.coordkit.internal.framework.ThreadTransaction;
import io.coordkit.internal.sql.SqlFailureKind;
import io.coordkit.txn.AbortCode;
import io.coordkit.txn.LocalWork;
import io.coordkit.txn.Outcome;
import io.coordkit.txn.TxnException;
import io.coordkit.txn.TxnState;
import io.coordkit.txn.core.internal.LogRules;
import io.coordkit.txn.core.internal.sql.LogOfCaller;
import io.coordkit.txn.spi.TransactionalLog.WorkFailedException;
import io.coordkit.txn.spi.TxnFacts;
import io.coordkit.txn.spi.TxnProposal;
import io.coordkit.txn.spi.TxnRecord;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Inserts the commit of one run in the transaction of its caller, so that both commit or neither does.
 *
 * <p>Until that transaction ends, the row is invisible and locked. So nobody can abort the gid, even after its deadline,
 * and participants that ask are told to ask again. Afterwards only the log knows the decision: whatever the framework
 * reports, a rollback to a savepoint or a caught deadlock may have removed the row. If there is none, an abort is proposed.
 * After a crash, recovery finds either a commit or an undecided gid, as with any other run.
 *
 * <p>An abort is never written in the caller's transaction. For the caller's thread, except for {@link #afterEnd}.
 */
final class JoinedCommit<T> implements DecisionWriter<T> {
    private static final String ROLLED_BACK = "the transaction of its caller was rolled back";

    private final TransactionRunner runner;
    private final CoordinatorRuntime runtime;
    private final ThreadTransaction caller;
    private final LogOfCaller log;
    private final @Nullable LocalWork<T> work;

    /** Whether the decision is left to {@link #afterEnd}. */
    private volatile boolean isPending;

    private volatile boolean hasEnded;
    private volatile @Nullable WorkFailedException failedWork;

    JoinedCommit(
            TransactionRunner runner,
            CoordinatorRuntime runtime,
            ThreadTransaction caller,
            LogOfCaller log,
            @Nullable LocalWork<T> work) {
        this.runner = runner;
        this.runtime = runtime;
        this.caller = caller;
        this.log = log;
        this.work = work;
    }

    @Override
    public TxnRecord decide(TxnProposal abort, TxnFacts facts, T value, Duration left, Consumer<Throwable> failed) {
        return DecisionWriter.<T>inLog(runtime).decide(abort, facts, value, left, failed);
    }

    /**
     * Returns the outcome of a run whose branches have all voted yes.
     *
     * @param outside ends the run with the log's entry, as if it had no caller. If there is a failure in place of the
     *     entry, the outcome is unknown
     */
    Outcome<T> commit(
            TxnProposal commit,
            TxnFacts facts,
            RunValue<T> value,
            TxnStart began,
            Function<Supplier<TxnRecord>, Outcome<T>> outside) {
        String gid = commit.gid();
        OpenDecisions.Entry open;
        Optional<TxnRecord> earlier;
        try {
            open = runner.openDecisions().enter(gid, caller, runner.timeLeft(began));
            caller.afterEnd(() -> afterEnd(commit, facts, began, open));
            // A duplicate insert would lock the row, and so block its second phase until this caller ends.
            earlier = runtime.threads().askLog(() -> runtime.log().find(gid));
        } catch (RuntimeException e) {
            return outside.apply(() -> {
                throw e;
            });
        }
        if (earlier.isPresent()) {
            open.leave();
            return outside.apply(earlier::orElseThrow);
        }
        isPending = true;
        if (hasEnded) {
            return outside.apply(() -> findOrAbort(commit, facts, AbortCode.CALLER_ROLLED_BACK, ROLLED_BACK));
        }
        Optional<EarlierCommit> own;
        try {
            if (log.insert(LogRules.newRecord(commit), runtime.log().withKind(facts))) {
                open.inserted = facts;
                runWork(gid, value.ofBody());
                return new Outcome.Committed<>(gid, value.ofBody());
            }
            own = ownCommit(gid, open);
        } catch (SQLException e) {
            throw failure(gid, e);
        }
        if (own.isPresent()) {
            Phase2Wait none = Phase2Wait.ofOwnCommit(gid, began, runtime);
            return own.get()
                    .answer(value, DuplicateGidCheck.participants(commit.branches()), _ -> false, none, runtime);
        }
        isPending = false;
        open.leave();
        return outside.apply(() -> tooLate(commit, facts, value));
    }

    /** Returns the commit that an earlier run has inserted in the caller's transaction, unless a savepoint has undone it. */
    private Optional<EarlierCommit> ownCommit(String gid, OpenDecisions.Entry open) throws SQLException {
        TxnFacts facts = open.inserted;
        return facts == null
                ? Optional.empty()
                : log.lock(gid)
                        .filter(entry -> entry.state().isCommit())
                        .map(entry -> new EarlierCommit(gid, entry.branches(), facts, true));
    }

    /** The deadline has passed, or another process has just decided. Then the failed insert may have locked its row. */
    private TxnRecord tooLate(TxnProposal commit, TxnFacts facts, RunValue<T> value) {
        TxnRecord entry = findOrAbort(commit, facts, AbortCode.TIMED_OUT, LogRules.TOO_LATE);
        if (value.stored() != null && entry.state() == TxnState.COMMITTING) {
            throw new TxnException(
                    "Another process has committed transaction '" + commit.gid() + "' at the same time. Its value can"
                            + " be loaded only after the caller's transaction. Retry with the same gid",
                    null);
        }
        return entry;
    }

    private TxnException failure(String gid, SQLException cause) {
        TxnException failure = new TxnException(
                "The commit of transaction '" + gid + "' could not be stored in the caller's transaction: "
                        + SqlFailureKind.reason(cause) + ". Both are rolled back. Retry with a new gid",
                cause);
        caller.rollBack("Transaction '" + gid + "' has failed", failure);
        return failure;
    }

    private void runWork(String gid, T value) {
        if (work != null) {
            try {
                log.run(gid, FailedWork.of(work, value));
            } catch (SQLException | RuntimeException e) {
                WorkFailedException failed = new WorkFailedException(gid, e);
                failedWork = failed;
                caller.rollBack("The local work of transaction '" + gid + "' has failed", e);
                throw FailedWork.thrown(failed);
            }
        }
    }

    /** Learns the decision from the log, and carries it out. */
    private void afterEnd(TxnProposal commit, TxnFacts facts, TxnStart began, OpenDecisions.Entry open) {
        hasEnded = true;
        if (!isPending) {
            open.leave();
            return;
        }
        WorkFailedException failed = failedWork;
        TxnRecord entry;
        try {
            entry = failed == null
                    ? findOrAbort(commit, facts, AbortCode.CALLER_ROLLED_BACK, ROLLED_BACK)
                    : findOrAbort(commit, facts, AbortCode.LOCAL_WORK_FAILED, FailedWork.reason(failed));
        } catch (RuntimeException e) { // the caller's commit may have stored the decision
            runner.resolveLater(commit, facts, began, e);
            return;
        } finally {
            open.leave();
        }
        runner.carryOutAfterCaller(entry, commit, facts, began);
    }

    private TxnRecord findOrAbort(TxnProposal commit, TxnFacts facts, AbortCode code, String reason) {
        return runtime.threads()
                .askLog(() -> runtime.log()
                        .find(commit.gid())
                        .orElseGet(() -> runtime.log().decide(commit.aborting(reason), facts.abortedBy(code, ""))));
    }
}
