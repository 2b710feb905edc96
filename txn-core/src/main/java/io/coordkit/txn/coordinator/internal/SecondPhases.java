package io.coordkit.txn.coordinator.internal;

import io.coordkit.observe.CoordEvent;
import io.coordkit.txn.TxnState;
import io.coordkit.txn.internal.BranchIdentity;
import io.coordkit.txn.internal.TxnEntry;
import io.coordkit.txn.internal.TxnOperatorView;
import io.coordkit.txn.spi.TxnBranch;
import io.coordkit.txn.spi.TxnFacts;
import io.coordkit.txn.spi.TxnProposal;
import io.coordkit.txn.spi.TxnRecord;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentMap;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The second phases that run on this coordinator, at most one for each transaction. Another coordinator may finish a
 * transaction that was given up here, without telling this one. So only the progress of such transactions is kept, and
 * only for the latest 1,000. The transaction log has all that is needed to continue them. Thread-safe.
 */
final class SecondPhases implements TxnOperatorView.Owner {
    private static final Logger log = LoggerFactory.getLogger(SecondPhases.class);
    private static final int MAX_GIVEN_UP = 1_000;

    private final CoordinatorRuntime runtime;
    private final FinishBatchWriter finished;
    private final ConcurrentMap<String, Running> running = new ConcurrentHashMap<>();
    private final BlockingQueue<Map.Entry<String, Running>> givenUp = new ArrayBlockingQueue<>(MAX_GIVEN_UP);

    /**
     * @param stopCalls makes the second phase stop its calls
     * @param end see {@link StartedPhase#end}
     */
    private record Running(
            long epoch,
            String traceparent,
            Supplier<List<BranchProgress>> progress,
            Runnable stopCalls,
            CompletableFuture<Boolean> end) {
        /** Makes no more calls. Callers that wait for the end then ask the log. */
        void stop() {
            stopCalls.run();
            end.complete(false);
        }
    }

    SecondPhases(CoordinatorRuntime runtime) {
        this.runtime = runtime;
        this.finished = new FinishBatchWriter(runtime);
    }

    /**
     * Carries out the decision about a transaction that ran on this coordinator.
     *
     * @param entry the transaction's entry in the log, written by this run or an earlier one
     * @param traceparent the trace in which the transaction began; empty if there is none
     * @param run what this run has proposed, with the branches that it has called in the first phase
     * @param start when the run began, as a time of {@link CoordinatorRuntime#nanoTime}
     */
    StartedPhase start(TxnRecord entry, String traceparent, TxnProposal run, long start) {
        if (!entry.state().isFinished()
                && entry.coordinator().equals(runtime.membership().coordinator())) {
            return start(entry, traceparent, start).and(cancelOthers(entry, traceparent, run, true));
        }
        observeDecision(entry, start);
        // An earlier abort may have cancelled its branches before this run tried them again.
        return StartedPhase.withoutCalls(entry.state().isFinished())
                .and(cancelOthers(entry, traceparent, run, entry.state().isCommit()));
    }

    /** Carries out the decision about a transaction that this coordinator has taken over. */
    void resume(TxnRecord claimed) {
        start(claimed, storedTrace(claimed.gid()), runtime.nanoTime());
    }

    private String storedTrace(String gid) {
        try {
            return runtime.log().facts(gid).map(TxnFacts::traceparent).orElse("");
        } catch (RuntimeException e) { // the transaction continues without its trace
            log.debug("Transaction {}: its trace is unknown, because the log did not answer", gid, e);
            return "";
        }
    }

    private StartedPhase start(TxnRecord transaction, String traceparent, long start) {
        CompletableFuture<Boolean> end = new CompletableFuture<>();
        String gid = transaction.gid();
        SecondPhase phase = new SecondPhase(
                transaction,
                traceparent,
                true,
                runtime,
                () -> {
                    acknowledged(transaction, start);
                    end.complete(true);
                },
                () -> {
                    // An operator's retry may have started a newer second phase here.
                    running.computeIfPresent(
                            gid, (same, current) -> current.epoch() > transaction.epoch() ? current : null);
                    end.complete(false);
                },
                ended -> keepOnlyProgress(gid, ended.progress(), end));
        Running earlier =
                running.put(gid, new Running(transaction.epoch(), traceparent, phase::progress, phase::stop, end));
        if (earlier != null) {
            earlier.stopCalls().run();
            var _ = end.thenAccept(earlier.end()::complete); // callers may still wait for it
        }
        observeDecision(transaction, start);
        return phase.start(end);
    }

    @SuppressWarnings("ReferenceEquality") // the same object, not an equal one
    private void keepOnlyProgress(String gid, List<BranchProgress> progress, CompletableFuture<Boolean> end) {
        Running full = running.get(gid);
        if (full == null || full.end() != end) {
            return; // it was stopped, or a newer second phase has replaced it
        }
        Running kept = new Running(full.epoch(), full.traceparent(), () -> progress, () -> {}, end);
        if (running.replace(gid, full, kept)) {
            while (!givenUp.offer(Map.entry(gid, kept))) {
                Map.Entry<String, Running> oldest = givenUp.poll();
                if (oldest != null && running.remove(oldest.getKey(), oldest.getValue())) {
                    oldest.getValue().stop();
                }
            }
        }
    }

    private void acknowledged(TxnRecord transaction, long start) {
        finished.add(transaction.gid());
        running.remove(transaction.gid());
        runtime.observer()
                .on(new CoordEvent.TxnFinished(
                        transaction.gid(), transaction.state().isCommit(), runtime.since(start)));
    }

    private void observeDecision(TxnRecord transaction, long start) {
        runtime.observer()
                .on(new CoordEvent.TxnDecided(
                        transaction.gid(), transaction.state().isCommit(), transaction.reason(), runtime.since(start)));
    }

    /**
     * Cancels branches that this run has called in the first phase, but that the decision does not include. This
     * happens if the same transaction was already decided, by an earlier run or after a participant's question. If this
     * coordinator dies before it cancels them, the participants ask for the outcome.
     *
     * <p>A branch that must be committed is never cancelled here, even if this run has called it with another payload.
     * A cancel would contradict the decision.
     *
     * <p>The cancel has this run's deadline, and not that of the entry. Otherwise participants would not recognize a
     * try of this run that arrives after the cancel.
     *
     * @param tellsDecided whether the second phase takes care of the branches in the entry
     */
    private StartedPhase cancelOthers(TxnRecord entry, String traceparent, TxnProposal run, boolean tellsDecided) {
        List<TxnBranch> others = run.branches().stream()
                .filter(branch -> !tellsDecided || !isCovered(entry, branch))
                .toList();
        if (others.isEmpty()) {
            return StartedPhase.withoutCalls(true);
        }
        String reason = entry.state().isCommit() ? "committed without this branch" : entry.reason();
        return cancel(
                new TxnRecord(
                        entry.gid(),
                        TxnState.ABORTING,
                        reason,
                        entry.epoch(),
                        entry.coordinator(),
                        run.deadline(),
                        others),
                traceparent);
    }

    /** Cancels some branches of a run whose decision is not stored; see {@link LockedLogRollback}. */
    void rollBackUndecided(TxnProposal run, List<TxnBranch> branches, String traceparent) {
        cancel(
                new TxnRecord(
                        run.gid(),
                        TxnState.ABORTING,
                        "the log is locked",
                        1,
                        run.coordinator(),
                        run.deadline(),
                        branches),
                traceparent);
    }

    /** Cancels the branches of an entry that is not the one in the log. */
    private StartedPhase cancel(TxnRecord cancelled, String traceparent) {
        CompletableFuture<Boolean> end = new CompletableFuture<>();
        return new SecondPhase(
                        cancelled,
                        traceparent,
                        false,
                        runtime,
                        () -> end.complete(true),
                        () -> end.complete(false),
                        ended -> {})
                .start(end);
    }

    private static boolean isCovered(TxnRecord entry, TxnBranch tried) {
        if (entry.branches().contains(tried)) {
            return true; // the usual case needs no hash
        }
        return entry.state().isCommit()
                && !BranchIdentity.of(entry.gid(), tried)
                        .compareWithDecided(entry)
                        .isForeign();
    }

    /** Whether the transaction's second phase runs here, with the epoch of the entry or a higher one. */
    boolean isRunning(TxnRecord entry) {
        Running known = running.get(entry.gid());
        return known != null && known.epoch() >= entry.epoch();
    }

    /** The transactions with a branch that has failed more than once and will be called again. */
    Stream<String> failing() {
        return running.entrySet().stream()
                .filter(each -> each.getValue().progress().get().stream()
                        .anyMatch(branch -> branch.attempts() > 1 && branch.next() != null))
                .map(Map.Entry::getKey);
    }

    @Override
    public void stop(String gid) {
        Running known = running.remove(gid);
        if (known != null) {
            known.stop();
        }
    }

    /**
     * The progress of each branch, as far as this coordinator knows it. If the entry shows that another coordinator has
     * taken over or finished the transaction, ends the second phase here.
     */
    List<BranchProgress> progress(TxnRecord entry) {
        boolean isFinished = entry.state().isFinished();
        Running known = running.get(entry.gid());
        if (known != null && !isFinished && known.epoch() >= entry.epoch()) {
            return known.progress().get();
        }
        if (known != null && running.remove(entry.gid(), known)) {
            known.stop();
        }
        return entry.branches().stream()
                .map(branch -> BranchProgress.of(branch, isFinished))
                .toList();
    }

    @Override
    public Optional<TxnOperatorView.Progress> progress(TxnEntry entry) {
        long now = runtime.nanoTime();
        return Optional.ofNullable(running.get(entry.gid()))
                .filter(known -> known.epoch() >= entry.epoch())
                .map(known -> new TxnOperatorView.Progress(
                        known.traceparent(),
                        known.progress().get().stream()
                                .map(branch -> branch.attempts(now))
                                .toList()));
    }

    /** Starts to record all finished transactions in the log. Call this before the threads for the log are closed. */
    void flush() {
        finished.flush();
    }
}
