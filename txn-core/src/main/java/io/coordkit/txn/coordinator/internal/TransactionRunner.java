package io.coordkit.txn.coordinator.internal;

import io.coordkit.internal.CloseDeadline;
import io.coordkit.internal.logging.StackTraces;
import io.coordkit.internal.logging.Throttle;
import io.coordkit.observe.CoordEvent;
import io.coordkit.txn.AbortCode;
import io.coordkit.txn.AlreadyCommittedException;
import io.coordkit.txn.Outcome;
import io.coordkit.txn.TxnException;
import io.coordkit.txn.TxnState;
import io.coordkit.txn.internal.BranchIdentity;
import io.coordkit.txn.internal.FailureText;
import io.coordkit.txn.spi.TransactionalLog.WorkFailedException;
import io.coordkit.txn.spi.TxnBranch;
import io.coordkit.txn.spi.TxnFacts;
import io.coordkit.txn.spi.TxnProposal;
import io.coordkit.txn.spi.TxnRecord;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Runs transactions: asks the branches for their votes, decides, and starts the second phase. Thread-safe. */
final class TransactionRunner {
    private static final Logger log = LoggerFactory.getLogger(TransactionRunner.class);
    private static final Duration CLOSE_TIMEOUT = Duration.ofSeconds(10);

    private final CoordinatorRuntime runtime;
    private final SecondPhases phases;
    private final TransactionRecovery recovery;
    private final UnknownOutcomeResolver unknown;
    private final RunningTransactions running = new RunningTransactions();
    private final StackTraces traces = new StackTraces();
    private final ManyBranches manyBranches = new ManyBranches();
    private final Throttle invisibleCommits = Throttle.forWarnings();
    private final OpenDecisions openDecisions = new OpenDecisions();
    private final CallerLocks callerLocks;
    private final RecentAborts recentAborts;

    TransactionRunner(CoordinatorRuntime runtime) {
        this.runtime = runtime;
        this.phases = new SecondPhases(runtime);
        this.recovery = new TransactionRecovery(runtime, phases);
        this.unknown = new UnknownOutcomeResolver(runtime);
        this.callerLocks = new CallerLocks(runtime);
        this.recentAborts = new RecentAborts(runtime::nanoTime);
    }

    /**
     * Takes over unfinished transactions of coordinators that have no lease any more. Does so before this method
     * returns, and again after each renewal of this coordinator's lease. If the first attempt fails, this method throws
     * the failure.
     */
    void recover() {
        recovery.claim(true, runtime.threads()::askLog);
        runtime.membership().onRenewal(() -> {
            recovery.claim(false, Supplier::get);
            recovery.purge();
            recovery.stopEndedByHand();
        });
        runtime.membership().onLogIsBack(unknown::logIsBack);
        runtime.threads().onLogThread(recovery::warnOfAttention);
    }

    SecondPhases phases() {
        return phases;
    }

    TransactionRecovery recovery() {
        return recovery;
    }

    ManyBranches manyBranches() {
        return manyBranches;
    }

    RecentAborts recentAborts() {
        return recentAborts;
    }

    CallerLocks callerLocks() {
        return callerLocks;
    }

    OpenDecisions openDecisions() {
        return openDecisions;
    }

    /** Zero after the deadline. */
    Duration timeLeft(TxnStart began) {
        Duration left = began.terms().timeout().minus(runtime.since(began.nanos()));
        return left.isNegative() ? Duration.ZERO : left;
    }

    /**
     * Checks that new transactions are accepted.
     *
     * @throws IllegalStateException if another coordinator was started later under the same name
     * @throws io.coordkit.txn.LogUnavailableException if the transaction log has not answered for the length of the
     *     lease
     */
    void requireReady() {
        requireNotReplaced();
        runtime.membership().requireLease();
        unknown.requireResolved();
    }

    private void requireNotReplaced() {
        if (runtime.membership().isReplaced()) {
            throw new IllegalStateException(
                    "Coordinator '" + runtime.membership().coordinator()
                            + "' was started again elsewhere under the same name, and takes no more transactions here");
        }
    }

    TxnStart start(TxnTerms terms) {
        requireReady();
        return new TxnStart(terms, runtime.nanoTime(), runtime.deadline(terms.timeout()));
    }

    <T> BegunRun<T> begin(String gid, TxnStart began, List<TxnBranch> branches, DecisionWriter<T> writer) {
        requireNotReplaced();
        runtime.log().tooLarge(branches).ifPresent(why -> {
            throw new IllegalArgumentException("Transaction '" + gid + "' is too large, and was not begun: " + why);
        });
        TransactionRun run = open(gid, began, branches.size());
        return value -> {
            try {
                return run.decide(branches, value, writer);
            } finally {
                leave(run);
            }
        };
    }

    /**
     * Begins a run. {@link #close} aborts it, and waits until {@link #leave} is called for it.
     *
     * @param branches the number of branches so far
     */
    TransactionRun open(String gid, TxnStart began, int branches) {
        TransactionRun run = new TransactionRun(gid, began, this, runtime);
        recovery.began();
        running.enter(run);
        runtime.observer().on(new CoordEvent.TxnBegan(gid, branches));
        return run;
    }

    void leave(TransactionRun run) {
        running.leave(run);
    }

    /**
     * What the first phase has learned about the branches.
     *
     * @param called the branches from whose results the value may be made
     * @param readOnly the branches that have ended with their vote
     */
    record Tried(List<TxnBranch> called, Set<TxnBranch> readOnly) {}

    /** Writes the proposed decision, and starts the second phase for the decision that the log returns. */
    <T> Outcome<T> decide(
            TxnProposal proposal,
            Tried tried,
            TxnFacts facts,
            RunValue<T> value,
            DecisionWriter<T> writer,
            TxnStart began,
            Phase2Wait wait) {
        if (writer instanceof JoinedCommit<T> joined && proposal.decision().isCommit()) {
            return joined.commit(
                    proposal,
                    facts,
                    value,
                    began,
                    entry -> decide(proposal, tried, facts, value, (_, _, _, _, _) -> entry.get(), began, wait));
        }
        String gid = proposal.gid();
        LockedLogRollback ifLocked = new LockedLogRollback(
                proposal, runtime, own -> phases.rollBackUndecided(proposal, own, facts.traceparent()));
        TxnRecord entry;
        try {
            entry = writer.decide(proposal, facts, value.ofBody(), timeLeft(began), ifLocked::decisionFailed);
        } catch (WorkFailedException e) {
            log.warn("Transaction {} is aborted, because its local work failed: {}", gid, String.valueOf(e.getCause()));
            TxnProposal abort = proposal.aborting(FailedWork.reason(e));
            Outcome<T> outcome =
                    decide(abort, tried, facts.abortedBy(AbortCode.LOCAL_WORK_FAILED, ""), value, writer, began, wait);
            if (outcome instanceof Outcome.Committed
                    || (outcome instanceof Outcome.Unknown && value.stored() != null)) {
                return outcome;
            }
            throw FailedWork.thrown(e);
        } catch (RuntimeException e) {
            resolveLater(proposal, facts, began, e);
            return new Outcome.Unknown<>(gid, e);
        }
        if (isWritten(proposal, entry)) {
            facts.abortCause().ifPresent(cause -> recentAborts.add(gid, cause));
        }
        carryOut(entry, proposal, facts, began, wait);
        if (!entry.state().isCommit()) {
            return new Outcome.Aborted<>(gid, entry.reason());
        }
        return isProvablyWritten(proposal, entry)
                ? new Outcome.Committed<>(gid, value.ofBody())
                : answerFrom(entry, proposal, tried, value, wait);
    }

    /** The decision may still have been written. Only the log knows. */
    void resolveLater(TxnProposal proposal, TxnFacts facts, TxnStart began, RuntimeException failure) {
        log.warn(
                "Transaction {}: it is unknown whether the log has stored the decision '{}'. The log is asked"
                        + " until it answers. Cause: {}",
                proposal.gid(),
                proposal.decision(),
                FailureText.of(failure),
                traces.ifDue(failure));
        CompletableFuture<Boolean> ended = new CompletableFuture<>();
        if (proposal.decision().isCommit()) {
            callerLocks.keep(proposal.gid(), began.terms(), ended);
        }
        unknown.resolve(proposal.aborting("the transaction log did not answer in time"), resolved -> {
            StartedPhase phase = phases.start(resolved, facts.traceparent(), proposal, runtime.nanoTime());
            if (resolved.state().isCommit()) {
                var _ = phase.end().thenAccept(ended::complete);
            } else {
                ended.complete(true);
            }
        });
    }

    /** Returns the outcome of a run that has found this commit in the log. */
    private <T> Outcome<T> answerFrom(
            TxnRecord entry, TxnProposal proposal, Tried tried, RunValue<T> value, Phase2Wait wait) {
        String gid = entry.gid();
        EarlierCommit commit;
        try {
            commit = EarlierCommit.read(runtime, entry);
        } catch (TxnException | IllegalStateException e) { // the latter if the coordinator is being closed
            return new Outcome.Unknown<>(gid, e);
        }
        Outcome<T> outcome = commit.answer(
                value, DuplicateGidCheck.participants(proposal.branches()), tried.readOnly()::contains, wait, runtime);
        if (commit.hasValue() || value.stored() != null) {
            return outcome;
        }
        if (value.failure() != null || !hasAll(entry, tried.called())) {
            return new Outcome.Unknown<>(gid, new AlreadyCommittedException(gid, value.failure()));
        }
        return new Outcome.Committed<>(gid, value.ofBody(), !isWritten(proposal, entry));
    }

    /** Starts the second phase, and waits for as much of it as the run's options say. */
    private void carryOut(TxnRecord entry, TxnProposal proposal, TxnFacts facts, TxnStart began, Phase2Wait wait) {
        StartedPhase phase = phases.start(entry, facts.traceparent(), proposal, began.nanos());
        Duration chosen = began.terms().phase2Timeout();
        if (chosen == null) {
            boolean isElsewhere =
                    entry.state() == TxnState.COMMITTING && !entry.coordinator().equals(proposal.coordinator());
            began.terms().defaultWait().execute(() -> {
                if (isElsewhere) {
                    wait.forOtherRun();
                }
                wait.forFirstAttempts(phase, entry.state().isCommit(), invisibleCommits);
                keepLocks(entry, phase, began);
            });
        } else if (!chosen.isZero()) {
            wait.forAllBranches(phase.end(), chosen);
            keepLocks(entry, phase, began);
        }
    }

    /** Not after an abort: it changes no committed value, and an outage of a participant would block the locks. */
    private void keepLocks(TxnRecord entry, StartedPhase phase, TxnStart began) {
        boolean isVisible = phase.end().isDone()
                ? phase.end().join()
                : phase.unacknowledged().get().isEmpty();
        if (entry.state().isCommit() && !isVisible) {
            callerLocks.keep(entry.gid(), began.terms(), phase.end());
        }
    }

    /** The caller's transaction may have outlasted the timeout, so the wait gets that time again. */
    void carryOutAfterCaller(TxnRecord entry, TxnProposal proposal, TxnFacts facts, TxnStart began) {
        TxnTerms terms = began.terms().withDefaultWait(Runnable::run);
        Phase2Wait wait =
                new Phase2Wait(entry.gid(), new TxnStart(terms, runtime.nanoTime(), began.deadline()), runtime);
        carryOut(entry, proposal, facts, new TxnStart(terms, began.nanos(), began.deadline()), wait);
    }

    private static boolean hasAll(TxnRecord entry, List<TxnBranch> branches) {
        return branches.stream()
                .filter(branch -> !entry.branches().contains(branch)) // the usual case needs no hash
                .allMatch(branch -> BranchIdentity.of(entry.gid(), branch).compareWithDecided(entry)
                        == BranchIdentity.Difference.NONE);
    }

    /** Whether this proposal wrote the entry in the log, and not an earlier run of the same transaction. */
    private static boolean isWritten(TxnProposal proposal, TxnRecord entry) {
        return entry.decision().equals(proposal.decision())
                && entry.coordinator().equals(proposal.coordinator())
                && entry.deadline().equals(proposal.deadline());
    }

    /**
     * Two runs of a gid on one coordinator can make equal proposals. But a log that has stored this one returns an entry
     * with its very objects, while a log that has found an entry returns what it has read. Each run has its own branches,
     * and its own copy of the gid.
     */
    @SuppressWarnings({"ReferenceEquality", "StringEquality"})
    private static boolean isProvablyWritten(TxnProposal proposal, TxnRecord entry) {
        List<TxnBranch> stored = entry.branches();
        return isWritten(proposal, entry)
                && (stored.isEmpty()
                        ? entry.gid() == proposal.gid()
                        : proposal.branches().stream().anyMatch(branch -> branch == stored.get(0)));
    }

    /**
     * Aborts the transactions whose branches are still voting, and waits until the aborts are written, for at most 10
     * s. Then stops, and leaves unfinished transactions to other coordinators.
     *
     * @return false if this was closed before
     */
    boolean close() {
        if (!running.close("the coordinator was closed", CloseDeadline.graceLeft(CLOSE_TIMEOUT))) {
            return false;
        }
        callerLocks.coordinatorCloses();
        runtime.membership().stop();
        phases.flush();
        runtime.threads().onLogThread(runtime.membership()::close);
        runtime.threads().close(CLOSE_TIMEOUT);
        return true;
    }
}
