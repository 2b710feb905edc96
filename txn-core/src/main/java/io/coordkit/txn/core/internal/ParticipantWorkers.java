package io.coordkit.txn.core.internal;

import io.coordkit.config.internal.ParticipantSetting;
import io.coordkit.internal.FairShares;
import io.coordkit.internal.ShareLimit;
import io.coordkit.internal.SharedPool;
import io.coordkit.internal.WorkGate;
import io.coordkit.internal.budget.BudgetPlace;
import io.coordkit.internal.budget.BudgetShare;
import io.coordkit.internal.budget.ConnectionBudget;
import io.coordkit.internal.budget.Nesting;
import io.coordkit.txn.ParticipantBusyException;
import io.coordkit.txn.internal.ServedCalls;
import io.coordkit.txn.spi.BranchCall;
import io.coordkit.txn.spi.BranchReply;
import io.coordkit.txn.spi.Operation;
import io.coordkit.txn.spi.TryReply;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;

/**
 * The threads on which one guarded participant runs its calls, and their end at a close. The kinds of calls get
 * {@link FairShares} of the threads. A repeat of a call that still runs or waits gets the same answer, and takes no
 * thread. Thread-safe.
 */
public final class ParticipantWorkers {
    public static final int DEFAULT_THREADS = ParticipantSetting.THREADS.byDefault();
    private static final Duration OUTSIDE_REPEAT_WAIT = Duration.ofSeconds(2);

    private final Supplier<SharedPool> opener;
    private final Supplier<ConnectionBudget> budget;
    private final boolean callsLockTheirRow;
    private final WorkGate served;
    private final WorkGate ownTries;
    private final ConcurrentMap<Object, Job> jobs = new ConcurrentHashMap<>();

    private final Map<Object, BudgetShare> shares = new ConcurrentHashMap<>();

    /** By the depth of the calls. Nested calls cannot use threads that wait for the places of their callers. */
    private final Map<Integer, SharedPool> threads = new HashMap<>();

    private boolean isClosed;

    /**
     * @param opener runs at the first call, because the size of a connection pool is unknown before the start
     * @param budget gives each call its place
     * @param callsLockTheirRow whether a cancel would only wait for the running try of its branch
     */
    public ParticipantWorkers(
            String participant,
            Supplier<SharedPool> opener,
            Supplier<ConnectionBudget> budget,
            boolean callsLockTheirRow) {
        this.opener = opener;
        this.budget = budget;
        this.callsLockTheirRow = callsLockTheirRow;
        this.served = WorkGate.forStartedWork("Participant '" + participant + "'");
        this.ownTries = WorkGate.forCallers("Participant '" + participant + "'");
    }

    /** The default for calls that hold a connection. More threads would only wait for the budget. */
    public static ShareLimit limitOn(ConnectionBudget budget) {
        return ShareLimit.exactly(
                Math.max(2, Math.min(DEFAULT_THREADS, budget.limits().most())));
    }

    private synchronized SharedPool threads(int depth) {
        SharedPool pool = threads.computeIfAbsent(budget.get().isLimited() ? depth : 0, any -> opener.get());
        if (isClosed) {
            pool.shutDown();
        }
        return pool;
    }

    /** The gate of all calls except the application's own tries. */
    public WorkGate served() {
        return served;
    }

    /** Returns the gate for the call that this thread passes to the participant. */
    public WorkGate gateFor(BranchCall call) {
        if (call.operation() != Operation.TRY || ServedCalls.isServing()) {
            return served;
        }
        served.markAwaited(); // the confirm follows
        return ownTries;
    }

    /** Runs the work for a call on one of the threads. Cancelling the result leaves the call's turn to its repeat. */
    public CompletableFuture<TryReply> submit(WorkGate gate, QueuedCall call, Supplier<TryReply> work) {
        WorkGate.Pass pass = gate.tryEnter().orElse(null);
        if (pass == null) {
            return CompletableFuture.failedFuture(call.closed());
        }
        Job job = new Job(call, pass, work);
        Job same = jobs.putIfAbsent(call.key(), job);
        if (same != null) {
            pass.close();
            return answerOf(same);
        }
        Job undone = call.undoes().map(jobs::get).orElse(null);
        if (undone != null && !undone.end(undone::cancelled) && callsLockTheirRow) {
            var unused = undone.answer.whenComplete((reply, failure) -> job.enqueue());
        } else {
            job.enqueue();
        }
        return job.answer.copy();
    }

    /** Nothing limits the time of an outside call, so its repeat must not keep the coordinator's permit for long. */
    private CompletableFuture<TryReply> answerOf(Job earlier) {
        CompletableFuture<TryReply> answer = earlier.answer.copy();
        if (!callsLockTheirRow) {
            threads(0)
                    .after(
                            OUTSIDE_REPEAT_WAIT,
                            () -> answer.completeExceptionally(new ParticipantBusyException(
                                    earlier.call + ": an earlier call of this branch is still running", null)));
        }
        return answer;
    }

    private final class Job {
        private final QueuedCall call;
        private final WorkGate.Pass pass;
        private final Supplier<TryReply> work;
        private final CompletableFuture<TryReply> answer = new CompletableFuture<>();
        private final AtomicBoolean hasBegun = new AtomicBoolean();
        private final int depth = Nesting.current().depth();
        private final long arrived = System.nanoTime();

        Job(QueuedCall call, WorkGate.Pass pass, Supplier<TryReply> work) {
            this.call = call;
            this.pass = pass;
            this.work = work;
        }

        void enqueue() {
            CompletableFuture<Boolean> hasTurn = new CompletableFuture<>();
            var unused = hasTurn.whenComplete((mayRun, closed) -> {
                if (closed == null && mayRun) {
                    runInBudget();
                } else {
                    end(() -> refuse(closed != null));
                }
            });
            call.enqueue(threads(depth), call.kind(), hasTurn);
        }

        private void runInBudget() {
            if (hasBegun.get()) {
                return;
            }
            BudgetShare share = shares.computeIfAbsent(List.of(call.kind(), depth), any -> BudgetShare.forSteps());
            try (BudgetPlace place =
                    budget.get().take(share, depth, this::mayWait).orElse(null)) {
                end(() -> place == null ? refuse(pass.isExpired()) : place.run(this::run));
            }
        }

        private boolean mayWait() {
            return !hasBegun.get()
                    && !pass.isExpired()
                    && System.nanoTime() - arrived < call.maxWait().toNanos();
        }

        private TryReply refuse(boolean isClosing) {
            if (isClosing) {
                throw call.closed();
            }
            return call.turnAway();
        }

        private TryReply run() {
            return pass.run(() -> {
                if (pass.isExpired()) {
                    throw call.closed();
                }
                TryReply reply = work.get();
                if (call.undoes().isEmpty()) { // under overload, most cancels have nothing to do
                    SharedPool.answered();
                }
                return reply;
            });
        }

        private TryReply cancelled() {
            return TryReply.of(
                    new BranchReply.Refused(BranchReply.Code.LATE_TRY, call + " was cancelled while it waited"));
        }

        /** Answers the call in this way. Returns false if another way has begun. */
        boolean end(Supplier<TryReply> way) {
            if (hasBegun.getAndSet(true)) {
                return false;
            }
            var unused = answer.completeAsync(
                    () -> {
                        try (pass) {
                            return way.get();
                        } finally {
                            jobs.remove(call.key());
                        }
                    },
                    Runnable::run);
            return true;
        }
    }

    /** Closes as {@link WorkGate} describes. */
    public void close() {
        WorkGate.close(List.of(served, ownTries), WorkGate.GRACE);
        synchronized (this) {
            isClosed = true;
            threads.values().forEach(SharedPool::shutDown);
        }
    }
}
