package io.coordkit.txn.coordinator.internal;

import io.coordkit.internal.logging.LogContext;
import io.coordkit.txn.AbortCause;
import io.coordkit.txn.AbortCode;
import io.coordkit.txn.Outcome;
import io.coordkit.txn.Payload;
import io.coordkit.txn.TryFailedException;
import io.coordkit.txn.TxnException;
import io.coordkit.txn.core.internal.LogRules;
import io.coordkit.txn.internal.BranchIdentity;
import io.coordkit.txn.spi.BranchEndpoint;
import io.coordkit.txn.spi.BranchReply;
import io.coordkit.txn.spi.Operation;
import io.coordkit.txn.spi.TxnBranch;
import io.coordkit.txn.spi.TxnFacts;
import io.coordkit.txn.spi.TxnProposal;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * One run of a transaction, from its first try to its outcome. A failure only leads to a proposal. No branch is
 * cancelled before the log has answered, because an earlier run may have committed the same gid. The run must be
 * finished. Only {@link #abort} is thread-safe.
 */
public final class TransactionRun {
    private final TransactionRunner runner;
    private final CoordinatorRuntime runtime;
    private final TxnStart began;
    private final LogContext context;
    private final FirstPhase phase;
    private final Phase2Wait wait;

    /** The branches that {@link #call} has tried, with or without success, by their IDs. */
    private final Map<String, TxnBranch> called = new HashMap<>();

    /** The body can make its calls on other threads. An interrupt of those is not passed on to the caller. */
    private @Nullable Thread interruptedThread;

    TransactionRun(String gid, TxnStart began, TransactionRunner runner, CoordinatorRuntime runtime) {
        this.runner = runner;
        this.runtime = runtime;
        this.began = began;
        this.context = LogContext.here(gid);
        long end = began.nanos() + began.terms().timeout().toNanos();
        this.phase = new FirstPhase(context, runtime.origin(1, began.deadline()), end, began.terms(), runtime);
        this.wait = new Phase2Wait(gid, began, runtime);
    }

    /** Aborts the run if it is still voting, and ends its wait for the second phase. Thread-safe. */
    void coordinatorCloses(String reason) {
        phase.abort(AbortCause.of(AbortCode.SHUT_DOWN), reason);
        wait.coordinatorCloses();
    }

    /**
     * Runs the try of a branch, and waits for the vote. An interrupt ends the wait, and the thread stays interrupted.
     *
     * @param branches all branches so far. The last one is tried
     * @param withResult whether the participant must return a result
     * @param isSameRequest whether other bytes, which an earlier run has committed, stand for the request of this call
     * @return the result, if one was asked for
     * @throws io.coordkit.txn.TryFailedException if there is no yes. The run then proposes an abort at its end
     */
    public Optional<Payload> call(List<TxnBranch> branches, boolean withResult, Predicate<Payload> isSameRequest) {
        abortIfTooLarge(branches);
        phase.ended().ifPresent(this::fail);
        TxnBranch branch = branches.get(branches.size() - 1);
        BranchEndpoint participant =
                Objects.requireNonNull(runtime.participants().get(branch.participant()));
        ResultEndpoint results = new ResultEndpoint(participant);
        BranchEndpoint endpoint = withResult ? results : participant;
        try {
            Optional<BranchReply.Refused> refusal = tryNow(branch, endpoint);
            Optional<TxnBranch> earlier = refusal.filter(no -> no.code() == BranchReply.Code.PAYLOAD_MISMATCH)
                    .flatMap(no -> committedWithOtherBytes(branch))
                    .filter(committed -> isSameRequest.test(committed.payload()));
            if (earlier.isPresent()) {
                refusal = tryNow(earlier.get(), endpoint); // has no effect, and returns the stored result
            }
            refusal.ifPresent(no -> context.run(() -> phase.refused(branch, Operation.TRY, no)));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            fail(interrupt());
        }
        phase.ended().ifPresent(this::fail);
        return results.result();
    }

    private Optional<BranchReply.Refused> tryNow(TxnBranch branch, BranchEndpoint endpoint)
            throws InterruptedException {
        called.put(branch.id(), branch);
        return phase.tryNow(branch, endpoint);
    }

    private Optional<TxnBranch> committedWithOtherBytes(TxnBranch branch) {
        BranchIdentity tried = BranchIdentity.of(context.gid(), branch);
        try {
            return runtime.threads()
                    .askLog(() -> runtime.log().find(context.gid()))
                    .filter(entry -> entry.state().isCommit())
                    .filter(entry -> tried.compareWithDecided(entry) == BranchIdentity.Difference.REQUEST)
                    .flatMap(tried::findIn);
        } catch (TxnException e) {
            return Optional.empty(); // the refusal stands, and the decision reports a log that stays unavailable
        }
    }

    private void fail(ProposedDecision abort) {
        throw new TryFailedException(context.gid(), abort.decision().reason(), null);
    }

    private void abortIfTooLarge(List<TxnBranch> branches) {
        runtime.log().tooLarge(branches).ifPresent(why -> abort(AbortCause.of(AbortCode.TOO_LARGE), why));
    }

    /** Proposes an abort, unless the first phase has just ended. */
    private ProposedDecision interrupt() {
        interruptedThread = Thread.currentThread();
        return phase.abort(AbortCause.of(AbortCode.INTERRUPTED), "interrupted while the branches were tried");
    }

    /** Makes the run propose an abort at its end. If there is an earlier cause, that one stays. */
    public void abort(AbortCause cause, String reason) {
        phase.abort(cause, reason);
    }

    /**
     * Tries the remaining branches in parallel, unless the run must abort. Then decides, and returns the outcome.
     *
     * @param branches all branches, including those that are tried already
     */
    public <T> Outcome<T> finish(List<TxnBranch> branches, RunValue<T> value, DecisionWriter<T> writer)
            throws InterruptedException {
        try {
            abortIfTooLarge(branches);
            boolean mayCommit = phase.ended().isEmpty();
            List<TxnBranch> tried = branches.stream()
                    .filter(branch -> mayCommit || isCalled(branch))
                    .map(branch -> called.getOrDefault(branch.id(), branch))
                    .toList();
            return decide(tried, value, writer);
        } finally {
            runner.leave(this);
        }
    }

    private boolean isCalled(TxnBranch branch) {
        return called.containsKey(branch.id());
    }

    private boolean wasInterrupted() {
        return Thread.currentThread().equals(interruptedThread);
    }

    /** Asks the branches that have not voted yet, and writes the decision. */
    <T> Outcome<T> decide(List<TxnBranch> branches, RunValue<T> value, DecisionWriter<T> writer)
            throws InterruptedException {
        if (wasInterrupted()) {
            var unusedFlag = Thread.interrupted(); // it is reported at the end
        }
        ProposedDecision proposed;
        try {
            proposed = askForVotes(branches, value, writer);
        } catch (InterruptedException e) {
            proposed = interrupt();
        }
        boolean interrupted = wasInterrupted();
        TxnProposal proposal = proposal(proposed, branches);
        var tried = new TransactionRunner.Tried(
                proposal.branches().stream().filter(this::isCalled).toList(), Set.copyOf(phase.readOnly()));
        Outcome<T> outcome;
        try {
            outcome = runner.decide(
                    proposal,
                    tried,
                    facts(proposed, value),
                    value,
                    writer,
                    interrupted
                            ? new TxnStart(
                                    began.terms().withPhase2Timeout(Duration.ZERO), began.nanos(), began.deadline())
                            : began,
                    wait);
        } finally {
            if (interrupted) {
                Thread.currentThread().interrupt();
            }
        }
        if (wasInterrupted() && outcome instanceof Outcome.Aborted) {
            var unusedFlag = Thread.interrupted();
            throw new InterruptedException("Transaction '" + context.gid() + "' was interrupted and is aborted");
        }
        return outcome;
    }

    private ProposedDecision askForVotes(List<TxnBranch> branches, RunValue<?> value, DecisionWriter<?> writer)
            throws InterruptedException {
        List<TxnBranch> first = branches.stream()
                .filter(branch -> !isCalled(branch) && !writer.votesLast(branch))
                .toList();
        runner.manyBranches().warnOnce(context.gid(), branches.size());
        List<TxnBranch> last = branches.stream().filter(writer::votesLast).toList();
        if (last.isEmpty()) {
            phase.start(first);
        } else if (phase.collect(first)) {
            if (writer instanceof OrderedCommit<?> ordered
                    && !runner.timeLeft(began).isZero()) {
                ordered.askBy(new LastVoters(last));
                return ProposedDecision.COMMIT;
            }
            writer.beforeLastVote(proposal(ProposedDecision.COMMIT, branches), facts(ProposedDecision.COMMIT, value));
            phase.start(last);
        }
        return phase.verdict();
    }

    /** The branches that an {@link OrderedCommit} asks while it writes the commit. */
    private final class LastVoters implements OrderedCommit.Voters {
        private final List<TxnBranch> branches;

        LastVoters(List<TxnBranch> branches) {
            this.branches = branches;
        }

        @Override
        public ProposedDecision ask() {
            if (timeLeft().isZero()) {
                return phase.abort(AbortCause.of(AbortCode.TIMED_OUT), LogRules.TOO_LATE);
            }
            try {
                if (phase.ended().isEmpty()) {
                    phase.start(branches);
                }
                return phase.verdict();
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                return interrupt();
            }
        }

        @Override
        public void interrupted() {
            interrupt();
        }

        @Override
        public Duration timeLeft() {
            return runner.timeLeft(began);
        }
    }

    /** Leaves out the branches that have ended with a read-only vote. */
    private TxnProposal proposal(ProposedDecision proposed, List<TxnBranch> branches) {
        return new TxnProposal(
                new String(context.gid()), // see TransactionRunner.isProvablyWritten
                proposed.decision(),
                began.deadline(),
                runtime.membership().coordinator(),
                branches.stream()
                        .filter(branch -> !phase.readOnly().contains(branch))
                        .toList());
    }

    private TxnFacts facts(ProposedDecision proposed, RunValue<?> value) {
        TxnFacts facts = proposed.facts().tracedBy(context.traceparent());
        return proposed.decision().isCommit() ? facts.withValue(value.text()) : facts;
    }
}
