package io.coordkit.txn.coordinator.internal;

import io.coordkit.internal.logging.LogContext;
import io.coordkit.txn.AbortCause;
import io.coordkit.txn.AbortCode;
import io.coordkit.txn.coordinator.internal.MissingVote.Reason;
import io.coordkit.txn.core.internal.LogRules;
import io.coordkit.txn.core.internal.participant.CallContext;
import io.coordkit.txn.core.internal.participant.ConflictRefusals;
import io.coordkit.txn.spi.BranchCall;
import io.coordkit.txn.spi.BranchEndpoint;
import io.coordkit.txn.spi.BranchReply;
import io.coordkit.txn.spi.BranchReply.Code;
import io.coordkit.txn.spi.Operation;
import io.coordkit.txn.spi.TxnBranch;
import io.coordkit.txn.spi.TxnOrigin;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The first phase of one transaction: asks all branches for their votes, in parallel unless the {@link PrepareOrder}
 * says otherwise. Most transactions have one round of calls. A three-phase commit has two, and the second begins when
 * all branches have answered in the first. A call without an answer is retried until the deadline. This is safe,
 * because participants recognise duplicate calls. The first refusal ends the phase.
 *
 * <p>The deadline is measured by a monotonic clock. The transaction log has the same deadline by its own clock, and
 * writes no commit after it. Thread-safe.
 */
final class FirstPhase {
    private static final Logger log = LoggerFactory.getLogger(FirstPhase.class);
    private static final int LOGGED_VOTES = 10;

    private final String gid;
    private final CallContext context;
    private final TxnOrigin origin;
    private final long endNanos;
    private final List<Operation> rounds;
    private final PrepareOrder order;
    private final CoordinatorRuntime runtime;
    private final Thread caller = Thread.currentThread();
    private final CompletableFuture<ProposedDecision> verdict = new CompletableFuture<>();
    /** The branches that have had their turn and have not voted yes in this round, by their IDs. */
    private final Map<String, MissingVote> missing = new ConcurrentSkipListMap<>();

    private final Set<String> yesVotes = ConcurrentHashMap.newKeySet();
    private final Set<TxnBranch> readOnly = ConcurrentHashMap.newKeySet();
    private volatile List<TxnBranch> started = List.of();
    private volatile boolean late;

    /**
     * @param context the transaction and its trace
     * @param origin tells participants who calls; it contains the same deadline by the transaction log's clock
     * @param endNanos the deadline, as a time of {@link CoordinatorRuntime#nanoTime}
     */
    FirstPhase(LogContext context, TxnOrigin origin, long endNanos, TxnTerms terms, CoordinatorRuntime runtime) {
        this.gid = context.gid();
        this.context = CallContext.here(context);
        this.origin = origin;
        this.endNanos = endNanos;
        this.rounds = terms.rounds();
        this.order = terms.order();
        this.runtime = runtime;
    }

    /**
     * Runs the try of one branch before {@link #start}, and waits for its vote.
     *
     * @return the refusal, for {@link #refused}; empty if the branch has voted yes, or if the phase has {@link #ended}
     */
    Optional<BranchReply.Refused> tryNow(TxnBranch branch, BranchEndpoint endpoint) throws InterruptedException {
        late = isOver(left());
        CompletableFuture<Boolean> yes = new CompletableFuture<>();
        CompletableFuture<BranchReply.Refused> no = new CompletableFuture<>();
        missing(branch, Reason.NOT_CALLED, "not called yet");
        new Question(branch, endpoint, Operation.TRY, () -> yes.complete(true), no::complete).attempt(1);
        await(CompletableFuture.anyOf(yes, no, verdict));
        return Optional.ofNullable(no.getNow(null));
    }

    /** The proposed decision; empty while the phase has not ended. */
    Optional<ProposedDecision> ended() {
        return Optional.ofNullable(verdict.getNow(null));
    }

    /** Begins the first round. */
    void start(List<TxnBranch> branches) {
        late = isOver(left());
        started = branches;
        ask(branches, 0, () -> verdict.complete(ProposedDecision.COMMIT));
    }

    /**
     * Asks these branches before {@link #start} asks the rest, and waits for their votes.
     *
     * @return true if all have voted yes in time; false if the phase has {@link #ended}
     */
    boolean collect(List<TxnBranch> branches) throws InterruptedException {
        late = isOver(left());
        started = branches;
        CompletableFuture<Boolean> yes = new CompletableFuture<>();
        ask(branches, 0, () -> yes.complete(true));
        await(CompletableFuture.anyOf(yes, verdict));
        if (Thread.interrupted()) { // the votes may have needed no wait
            throw new InterruptedException();
        }
        if (!late && isOver(left())) {
            abort(AbortCause.of(AbortCode.TIMED_OUT), LogRules.TOO_LATE);
        }
        return !verdict.isDone();
    }

    /**
     * Returns the proposed decision, at the latest at the deadline. The thread that waits here ends the phase at the
     * deadline itself, without a timer thread. So a busy coordinator cannot delay the answer beyond the deadline.
     */
    ProposedDecision verdict() throws InterruptedException {
        await(verdict);
        return verdict.join();
    }

    /** Waits for the event. At the deadline, ends the phase with an abort. */
    private void await(CompletableFuture<?> event) throws InterruptedException {
        try {
            event.get(left().toNanos(), TimeUnit.NANOSECONDS);
        } catch (TimeoutException e) {
            if (late) {
                abort(AbortCause.of(AbortCode.TIMED_OUT), "the body of the transaction took longer than its timeout");
            } else {
                timedOut();
            }
        } catch (ExecutionException e) {
            throw new IllegalStateException("a vote never fails", e);
        }
    }

    private void timedOut() {
        List<MissingVote> votes = List.copyOf(missing.values());
        Optional<PrepareOrder.LockWait> wait = order.lockWait(started, votes);
        String likelyCause = wait.map(lock -> ". Likely cause: " + lock.cause()).orElse("") + manyBranches();
        log.warn(
                "Transaction {} is aborted at its deadline: {}{}{}",
                gid,
                votes.stream().limit(LOGGED_VOTES).map(MissingVote::toString).collect(Collectors.joining("; "))
                        + (votes.size() > LOGGED_VOTES ? "; and " + (votes.size() - LOGGED_VOTES) + " more" : ""),
                likelyCause,
                wait.map(lock -> ". " + lock.remedy()).orElse(""));
        verdict.complete(MissingVote.abort(votes, likelyCause));
    }

    /** Returns the end of an abort's reason; empty unless the transaction may have overloaded its participants itself. */
    private String manyBranches() {
        Set<String> all = new HashSet<>(yesVotes);
        all.addAll(missing.keySet());
        started.forEach(branch -> all.add(branch.id()));
        return ManyBranches.advice(all.size(), yesVotes.size());
    }

    private void ask(List<TxnBranch> branches, int round, Runnable allYes) {
        if (branches.isEmpty() || round == rounds.size()) {
            allYes.run();
            return;
        }
        List<List<TxnBranch>> queues = (round == 0 ? order : PrepareOrder.NONE).queues(branches);
        queues.forEach(queue -> missing(queue.get(0), Reason.NOT_CALLED, "not called yet"));
        AtomicInteger open = new AtomicInteger(queues.size());
        Runnable done = () -> {
            if (open.decrementAndGet() == 0) {
                ask(
                        branches.stream()
                                .filter(branch -> !readOnly.contains(branch))
                                .toList(),
                        round + 1,
                        allYes);
            }
        };
        queues.forEach(queue -> askInTurn(queue, 0, rounds.get(round), done));
    }

    /** Asks the branch at this position, and then the following ones. Runs {@code done} if all have voted yes. */
    private void askInTurn(List<TxnBranch> queue, int position, Operation operation, Runnable done) {
        TxnBranch branch = queue.get(position);
        Runnable onYes = position + 1 == queue.size() ? done : () -> passTurn(queue, position + 1, operation, done);
        BranchEndpoint endpoint = runtime.participants().get(branch.participant());
        new Question(branch, endpoint, operation, onYes, no -> refused(branch, operation, no)).attempt(1);
    }

    /** Changes the thread, because a long queue of endpoints that answer at once would overflow the stack. */
    private void passTurn(List<TxnBranch> queue, int position, Operation operation, Runnable done) {
        TxnBranch next = queue.get(position);
        missing(next, Reason.NOT_CALLED, "not called yet");
        runtime.threads().onCallThread(next.participant(), () -> askInTurn(queue, position, operation, done));
    }

    private void missing(TxnBranch branch, Reason reason, String details) {
        missing.put(branch.id(), new MissingVote(branch, reason, details));
    }

    private static boolean isOver(Duration left) {
        return left.isNegative() || left.isZero();
    }

    /** The branches that have ended with their vote, because they changed nothing. */
    Set<TxnBranch> readOnly() {
        return readOnly;
    }

    /**
     * Ends the phase with an abort, unless it has already ended.
     *
     * @return the proposed decision
     */
    ProposedDecision abort(AbortCause cause, String reason) {
        verdict.complete(ProposedDecision.abort(cause, reason));
        return verdict.join();
    }

    /** Ends the phase with an abort, because a branch has voted no. */
    void refused(TxnBranch branch, Operation operation, BranchReply.Refused refused) {
        if (refused.code() != Code.BUSINESS) {
            log.warn(
                    "Transaction {} {}: {} was refused, {}",
                    gid,
                    name(branch),
                    operation,
                    AnswerText.line(refused, null));
        }
        if (ConflictRefusals.isConflict(refused)) {
            abort(new AbortCause(AbortCode.BUSY, branch.participant(), ""), refused.reason() + manyBranches());
            return;
        }
        abort(
                refused.code() == Code.BUSINESS
                        ? new AbortCause(AbortCode.REFUSED, branch.participant(), refused.businessCode())
                        : new AbortCause(AbortCode.PROTOCOL_ERROR, branch.participant(), ""),
                participant(branch) + " refused: " + AnswerText.forCaller(refused));
    }

    /** One operation that one branch is asked to do. The call is retried until there is an answer. */
    private final class Question {
        private final TxnBranch branch;
        private final @Nullable BranchEndpoint endpoint;
        private final Operation operation;
        private final Runnable done;
        private final Consumer<BranchReply.Refused> onRefusal;
        private volatile boolean called;

        /** @param done runs when the branch has voted yes */
        Question(
                TxnBranch branch,
                @Nullable BranchEndpoint endpoint,
                Operation operation,
                Runnable done,
                Consumer<BranchReply.Refused> onRefusal) {
            this.branch = branch;
            this.endpoint = endpoint;
            this.operation = operation;
            this.done = done;
            this.onRefusal = onRefusal;
        }

        void attempt(int attempt) {
            Duration left = left();
            if (verdict.isDone() || endpoint == null || isOver(left)) {
                return;
            }
            Duration timeout = left.compareTo(runtime.callTimeout()) < 0 ? left : runtime.callTimeout();
            BranchCall call = new BranchCall(
                    gid, branch.id(), branch.participant(), operation, attempt, origin, branch.payload(), "");
            runtime.caller()
                    .call(endpoint, call, attempt, context.withLimit(timeout), () -> begins(attempt))
                    .whenComplete((reply, failure) -> context.trace().run(() -> answered(attempt, reply, failure)));
        }

        /**
         * Whether the call is still needed. This is asked right before the call, which may have waited for other calls.
         */
        private boolean begins(int attempt) {
            if (verdict.isDone()) {
                return false;
            }
            called = true;
            if (attempt == 1) {
                missing(branch, Reason.SILENT, operation + " called, no answer yet");
            }
            return true;
        }

        private void answered(int attempt, @Nullable BranchReply reply, @Nullable Throwable failure) {
            if (reply instanceof BranchReply.Refused refused) {
                onRefusal.accept(refused);
            } else if (reply instanceof BranchReply.Done || reply instanceof BranchReply.ReadOnly) {
                if (reply instanceof BranchReply.ReadOnly) {
                    readOnly.add(branch);
                }
                missing.remove(branch.id());
                yesVotes.add(branch.id());
                done.run();
            } else if (!verdict.isDone() && !isOver(left()) && !isInterruptedCaller()) {
                // A call that its deadline has ended counts as silent.
                repeat(attempt, AnswerText.line(reply, failure), failure);
            }
        }

        private void repeat(int attempt, String result, @Nullable Throwable failure) {
            if (called) {
                missing.put(
                        branch.id(),
                        MissingVote.after(branch, failure, operation + " attempt " + attempt + ", " + result));
            }
            Duration delay = runtime.delay(attempt);
            log.warn(
                    "Transaction {} {}: {} attempt {} failed: {}. Next attempt in {} ms. The transaction is aborted at its"
                            + " deadline, in {} ms",
                    gid,
                    name(branch),
                    operation,
                    attempt,
                    result,
                    delay.toMillis(),
                    left().toMillis());
            runtime.threads().scheduler().schedule(delay, () -> attempt(attempt + 1));
        }
    }

    /** Such a thread is about to abort the transaction. A retry of its cancelled call could report another cause first. */
    private boolean isInterruptedCaller() {
        return Thread.currentThread().equals(caller) && caller.isInterrupted();
    }

    private Duration left() {
        return Duration.ofNanos(endNanos - runtime.nanoTime());
    }

    private static String participant(TxnBranch branch) {
        return "participant '" + branch.participant() + "'";
    }

    private static String name(TxnBranch branch) {
        return "branch " + branch.id() + " (" + branch.participant() + ")";
    }
}
