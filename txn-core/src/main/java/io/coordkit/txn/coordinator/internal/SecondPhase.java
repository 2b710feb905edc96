package io.coordkit.txn.coordinator.internal;

import io.coordkit.internal.logging.LogContext;
import io.coordkit.internal.logging.Runbook;
import io.coordkit.observe.CoordEvent;
import io.coordkit.txn.core.internal.DivergedBranches;
import io.coordkit.txn.core.internal.participant.CallContext;
import io.coordkit.txn.core.internal.sql.SqlLogAccess;
import io.coordkit.txn.internal.BranchIdentity;
import io.coordkit.txn.internal.FailureDigest;
import io.coordkit.txn.internal.FailureText;
import io.coordkit.txn.internal.StuckNote;
import io.coordkit.txn.internal.TxnCommands;
import io.coordkit.txn.spi.BranchCall;
import io.coordkit.txn.spi.BranchEndpoint;
import io.coordkit.txn.spi.BranchReply;
import io.coordkit.txn.spi.BranchReply.Code;
import io.coordkit.txn.spi.Operation;
import io.coordkit.txn.spi.TxnBranch;
import io.coordkit.txn.spi.TxnRecord;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The second phase of one transaction: calls the participants to confirm or cancel their branches, until each branch
 * has acknowledged. Branches are independent, so a dead participant does not delay the others.
 *
 * <p><b>Refusals.</b> When another coordinator takes over a transaction, it calls participants with a higher number,
 * the epoch. Participants then refuse calls with a lower epoch. After such a refusal, the transaction log is asked. If
 * it confirms that another coordinator has taken over, this second phase stops. A cancel is also refused while the
 * branch is reserved with the request of another run. Any other refusal shows a defect, and is logged as an ERROR. The
 * call is retried after the longest wait of the retry schedule.
 *
 * <p><b>Failures.</b> A SQL log gets a note about the failed calls, from the first one on, and again when an error
 * changes. Other logs get none, because no tool can open a log in files while its coordinator runs.
 *
 * <p><b>Giving up.</b> After a limited number of attempts, the transaction is marked for an operator. This happens at
 * once if a branch has already done the opposite of the decision. Thread-safe.
 */
final class SecondPhase {
    private static final String AFTER_SILENCE = ". Check that the participant and its database are up and not too slow."
            + " For a remote participant, also check its address and secret";
    private static final Logger log = LoggerFactory.getLogger(SecondPhase.class);

    private final TxnRecord transaction;
    private final CallContext context;
    private final CoordinatorRuntime runtime;
    private final Runnable acknowledged;
    private final Runnable lost;
    private final Consumer<SecondPhase> givenUp;
    private final AtomicInteger open;
    /** The number of branches that have neither acknowledged nor been given up. */
    private final AtomicInteger active;

    private final ConcurrentMap<String, BranchProgress> progress = new ConcurrentSkipListMap<>();

    /** The IDs of the branches that have done the opposite of the decision. */
    private final Set<String> diverged = ConcurrentHashMap.newKeySet();

    /** The number of branches whose first attempt has not ended. */
    private final AtomicInteger unanswered;

    private final CompletableFuture<Boolean> allAnswered = new CompletableFuture<>();
    private final boolean ownsEntry;
    private final AtomicBoolean isNoteDue = new AtomicBoolean();

    /** The {@link FailureDigest} of the stored note. */
    private volatile String noted = "";

    private volatile boolean stopped;

    /**
     * @param transaction the decided transaction, with the epoch for the calls
     * @param traceparent the trace in which the transaction began; empty if there is none
     * @param ownsEntry whether {@code transaction} is the log's entry with all its branches, and belongs to this coordinator
     * @param acknowledged runs once, when every branch has acknowledged
     * @param lost runs if another coordinator has taken over the transaction
     * @param givenUp runs once, when no branch is called any more although not all have acknowledged
     */
    SecondPhase(
            TxnRecord transaction,
            String traceparent,
            boolean ownsEntry,
            CoordinatorRuntime runtime,
            Runnable acknowledged,
            Runnable lost,
            Consumer<SecondPhase> givenUp) {
        this.transaction = transaction;
        this.context = CallContext.here(new LogContext(transaction.gid(), traceparent));
        this.ownsEntry = ownsEntry;
        this.runtime = runtime;
        this.acknowledged = acknowledged;
        this.lost = lost;
        this.givenUp = givenUp;
        this.active = new AtomicInteger(transaction.branches().size());
        this.unanswered = new AtomicInteger(transaction.branches().size());
        this.open = new AtomicInteger(transaction.branches().size());
        transaction.branches().forEach(branch -> progress.put(branch.id(), BranchProgress.of(branch, false)));
    }

    /** The progress of each branch. */
    List<BranchProgress> progress() {
        return List.copyOf(progress.values());
    }

    /** @param end completes when this second phase has ended, or a newer one that has replaced it */
    StartedPhase start(CompletableFuture<Boolean> end) {
        startAt(1);
        return new StartedPhase(CompletableFuture.anyOf(allAnswered, end), end, this::unacknowledged);
    }

    private List<String> unacknowledged() {
        return progress.values().stream()
                .filter(branch -> !branch.acknowledged())
                .map(BranchProgress::participant)
                .distinct()
                .toList();
    }

    void startAt(int firstAttempt) {
        if (transaction.branches().isEmpty()) {
            acknowledged.run();
        }
        transaction.branches().forEach(branch -> attempt(branch, firstAttempt));
    }

    /** Makes no more calls to participants. */
    void stop() {
        stopped = true;
    }

    private void attempt(TxnBranch branch, int attempt) {
        if (stopped) {
            return;
        }
        BranchEndpoint endpoint = runtime.participants().get(branch.participant());
        if (endpoint == null) {
            giveUp(branch, attempt, StuckNote.UNREGISTERED + branch.participant() + "' is registered here");
            attemptEnded(attempt);
            return;
        }
        BranchCall call = new BranchCall(
                transaction.gid(),
                branch.id(),
                branch.participant(),
                operation(),
                attempt,
                runtime.origin(transaction.epoch(), transaction.deadline()),
                branch.payload(),
                transaction.reason());
        runtime.caller()
                .call(endpoint, call, attempt, context.withLimit(runtime.callTimeout()), () -> !stopped)
                .whenComplete((reply, failure) -> context.trace().run(() -> answered(branch, attempt, reply, failure)));
    }

    private void answered(TxnBranch branch, int attempt, @Nullable BranchReply reply, @Nullable Throwable failure) {
        if (reply == null && (stopped || runtime.threads().isClosed())) { // no attempt follows
            return;
        }
        note(branch, attempt, reply instanceof BranchReply.Done, AnswerText.line(reply, failure));
        switch (reply) {
            case BranchReply.Done _ -> {
                if (open.decrementAndGet() == 0) {
                    acknowledged.run();
                }
                branchEnded();
            }
            case BranchReply.Refused refused
            when refused.code() == Code.STALE_EPOCH ->
                runtime.threads().onLogThread(() -> stale(branch, attempt, refused));

            case BranchReply.Refused refused
            when refused.code() == Code.HEURISTIC -> {
                diverged.add(branch.id());
                giveUp(branch, attempt, AnswerText.line(refused, null));
            }
            case BranchReply.Refused refused -> refused(branch, attempt, refused);

            case null, default -> {
                Duration delay = runtime.delay(attempt);
                log.warn(
                        "Transaction {} branch {} ({}): {} attempt {} failed: {}. {}{}",
                        transaction.gid(),
                        branch.id(),
                        branch.participant(),
                        operation(),
                        attempt,
                        AnswerText.line(reply, failure),
                        next(attempt, delay),
                        AnswerText.isSilence(failure) ? AFTER_SILENCE : "");
                repeat(branch, attempt, delay);
            }
        }
        attemptEnded(attempt); // last, so that a caller who closes the coordinator next leaves nothing unfinished
    }

    private void attemptEnded(int attempt) {
        if (attempt == 1 && unanswered.decrementAndGet() == 0) {
            allAnswered.complete(true);
        }
    }

    /**
     * Handles a refusal because of a higher epoch. Asks the transaction log whether another coordinator has taken over
     * the transaction.
     */
    private void stale(TxnBranch branch, int attempt, BranchReply.Refused refused) {
        try {
            if (isLost()) {
                return;
            }
        } catch (RuntimeException e) { // may also be a defect in the log
            log.warn(
                    "Transaction {}: it is unknown whether another coordinator has taken it over: {}",
                    transaction.gid(),
                    e.getMessage());
        }
        refused(branch, attempt, refused);
    }

    /**
     * Asks the transaction log whether another coordinator has taken over the transaction. If so, ends this second
     * phase.
     */
    private boolean isLost() {
        boolean claimed = runtime.log()
                .find(transaction.gid())
                .filter(entry -> entry.epoch() > transaction.epoch())
                .isPresent();
        if (claimed) {
            log.info("Transaction {}: another coordinator has claimed it and completes it", transaction.gid());
            stop();
            lost.run();
        }
        return claimed;
    }

    private void refused(TxnBranch branch, int attempt, BranchReply.Refused refused) {
        Duration delay = runtime.retry().slowest(runtime.random());
        if (refused.code() == Code.PAYLOAD_MISMATCH && operation() == Operation.CANCEL) {
            log.warn(
                    "Transaction {} branch {} ({}): CANCEL attempt {} has met the reservation of another run: {}. The"
                            + " participant ends that reservation when it has asked the log. {}",
                    transaction.gid(),
                    branch.id(),
                    branch.participant(),
                    attempt,
                    refused.reason(),
                    next(attempt, delay));
            repeat(branch, attempt, delay);
            return;
        }
        log.error(
                "Transaction {} branch {} ({}): {} attempt {} was refused, {}: {}. The decision stands. Check the"
                        + " participant's address, its guard row, and which coordinators are running. {}. {}",
                transaction.gid(),
                branch.id(),
                branch.participant(),
                operation(),
                attempt,
                refused.code(),
                refused.reason(),
                next(attempt, delay),
                Runbook.REFUSED_DECISION.see());
        repeat(branch, attempt, delay);
    }

    private void note(TxnBranch branch, int attempt, boolean done, String result) {
        progress.computeIfPresent(branch.id(), (id, before) -> before.after(attempt, done, result));
    }

    private String problems() {
        return StuckNote.of(progress().stream().map(BranchProgress::details).toList());
    }

    private void storeFailures(SqlLogAccess tables) {
        isNoteDue.set(false);
        String problems = problems();
        String digest = FailureDigest.of(problems);
        if (stopped
                || open.get() == 0
                || digest.equals(noted)
                || runtime.threads().isClosed()) {
            return;
        }
        try {
            tables.noteFailures(transaction, problems);
            noted = digest;
        } catch (RuntimeException e) { // the next failed call tries again
            log.debug("Transaction {}: the log could not store its last error", transaction.gid(), e);
        }
    }

    /** Marks the transaction for an operator. It stays unfinished. */
    private void giveUp(TxnBranch branch, int attempt, String why) {
        note(branch, attempt, false, why);
        String problems = problems();
        log.error(
                "Transaction {} branch {} ({}): {} is given up after attempt {}: {}. The decision stands and is kept in"
                        + " the log. {}. {}",
                transaction.gid(),
                branch.id(),
                branch.participant(),
                operation(),
                attempt,
                why,
                (diverged.contains(branch.id()) ? Runbook.DIVERGENCE : Runbook.TRANSACTION).see(),
                diverged.contains(branch.id())
                        ? "For the next steps, run: " + TxnCommands.show(transaction.gid())
                        : "Repair the participant, then run: " + TxnCommands.retry(transaction.gid()));
        runtime.threads().onLogThread(() -> mark(problems, 1));
        runtime.observer().on(new CoordEvent.TxnNeedsAttention(transaction.gid(), problems));
        branchEnded();
    }

    private void branchEnded() {
        if (active.decrementAndGet() == 0 && open.get() > 0) {
            givenUp.accept(this);
        }
    }

    /** Stores the mark, unless another coordinator has taken over the transaction. */
    private void mark(String problems, int failures) {
        try {
            boolean committed = !transaction.state().isCommit();
            diverged.forEach(branch ->
                    DivergedBranches.list(runtime.log(), BranchIdentity.of(transaction.gid(), branch), committed));
            if (!isLost()) {
                runtime.log().needAttention(transaction.gid(), problems);
            }
        } catch (RuntimeException e) { // may also be a defect in the log
            Duration delay = runtime.delay(failures);
            log.warn(
                    "Transaction {}: the log could not mark it as needing attention, next attempt in {} ms: {}. {}",
                    transaction.gid(),
                    delay.toMillis(),
                    FailureText.of(e),
                    Runbook.FAILING_COORDINATOR.see());
            runtime.threads()
                    .scheduler()
                    .schedule(delay, () -> runtime.threads().onLogThread(() -> mark(problems, failures + 1)));
        }
    }

    private String next(int attempt, Duration delay) {
        return attempt < runtime.maxAttempts()
                ? "Next attempt in " + delay.toMillis() + " ms"
                : "This was the last attempt";
    }

    private void repeat(TxnBranch branch, int attempt, Duration delay) {
        if (attempt >= runtime.maxAttempts()) {
            giveUp(
                    branch,
                    attempt,
                    Objects.requireNonNull(progress.get(branch.id())).lastResult());
            return;
        }
        progress.computeIfPresent(branch.id(), (id, before) -> before.repeatedAt(runtime.nanoTime() + delay.toNanos()));
        if (ownsEntry && runtime.log().access() instanceof SqlLogAccess tables && !isNoteDue.getAndSet(true)) {
            runtime.threads().onNoteThread(() -> storeFailures(tables));
        }
        runtime.threads().scheduler().schedule(delay, () -> attempt(branch, attempt + 1));
    }

    private Operation operation() {
        return transaction.state().isCommit() ? Operation.CONFIRM : Operation.CANCEL;
    }
}
