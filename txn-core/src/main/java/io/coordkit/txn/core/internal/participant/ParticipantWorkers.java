package io.coordkit.txn.core.internal.participant;

import io.coordkit.config.internal.ParticipantSetting;
import io.coordkit.internal.WorkGate;
import io.coordkit.internal.admission.FairShares;
import io.coordkit.internal.admission.ShareLimit;
import io.coordkit.internal.admission.SharedPool;
import io.coordkit.internal.budget.BudgetPermit;
import io.coordkit.internal.budget.BudgetShare;
import io.coordkit.internal.budget.ConnectionBudget;
import io.coordkit.txn.ParticipantBusyException;
import io.coordkit.txn.spi.BranchCall;
import io.coordkit.txn.spi.BranchReply;
import io.coordkit.txn.spi.Operation;
import io.coordkit.txn.spi.TryReply;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The threads on which one participant runs the calls of its {@link ParticipantEntry}. The kinds of calls get
 * {@link FairShares} of the threads. A retry of a call that still runs or waits gets the same answer, and keeps no
 * thread. Thread-safe.
 */
public final class ParticipantWorkers {
    public static final int DEFAULT_THREADS = ParticipantSetting.THREADS.byDefault();
    private static final Duration EXTERNAL_RETRY_WAIT = Duration.ofSeconds(2);

    /** A share of its own, because the hanging calls may fill theirs. */
    private static final String OVERTAKING = "overtaking";

    private final Supplier<SharedPool> opener;
    private final Supplier<ConnectionBudget> budget;
    private final boolean callsLockTheirRow;
    private final ConcurrentMap<Object, Job> jobs = new ConcurrentHashMap<>();

    private final Map<Object, BudgetShare> shares = new ConcurrentHashMap<>();

    /** By the depth of the calls. Nested calls cannot use threads that wait for the permits of their callers. */
    private final Map<Integer, SharedPool> threads = new HashMap<>();

    private boolean isClosed;
    private volatile @Nullable ConfirmGroups confirmGroups;

    /**
     * @param opener runs at the first call, because the size of a connection pool is unknown before the start
     * @param budget gives each call its permit
     * @param callsLockTheirRow whether a cancel would only wait for the running try of its branch
     */
    public ParticipantWorkers(
            Supplier<SharedPool> opener, Supplier<ConnectionBudget> budget, boolean callsLockTheirRow) {
        this.opener = opener;
        this.budget = budget;
        this.callsLockTheirRow = callsLockTheirRow;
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

    void groupConfirms(SharedConfirms confirms) {
        confirmGroups = new ConfirmGroups(confirms, task -> threads(0).execute(Operation.CONFIRM, task));
    }

    /** See {@link ParticipantEntry.Arrival#submit(QueuedCall, Supplier, BooleanSupplier)}. */
    CompletableFuture<TryReply> submit(
            WorkGate gate, CallContext context, QueuedCall call, Supplier<TryReply> work, BooleanSupplier isOvertaken) {
        WorkGate.Pass pass = gate.tryEnter().orElse(null);
        if (pass == null) {
            return CompletableFuture.failedFuture(call.closed());
        }
        Job job = new Job(call, context, pass, work, isOvertaken);
        Job same = jobs.putIfAbsent(call.key(), job);
        if (same != null) {
            pass.close();
            return answerOf(same, () -> submit(gate, context, call, work, isOvertaken));
        }
        Job undone = call.undoes().map(jobs::get).orElse(null);
        if (undone != null && !undone.end(undone::cancelled) && callsLockTheirRow) {
            var _ = undone.answer.whenComplete((reply, failure) -> job.enqueue());
        } else if (!joinsGroup(job)) {
            job.enqueue();
        }
        return job.answer.copy();
    }

    /** A nested call stays alone, because the calls of its group might wait for the permit of its caller. */
    private boolean joinsGroup(Job job) {
        ConfirmGroups groups = confirmGroups;
        return groups != null && job.depth == 0 && job.call.isFirstConfirm() && groups.offer(job);
    }

    /** Nothing limits the time of an external call, so its retry must not keep the coordinator's permit for long. */
    private CompletableFuture<TryReply> answerOf(Job earlier, Supplier<CompletableFuture<TryReply>> repeat) {
        CompletableFuture<TryReply> answer = earlier.answer.copy();
        if (!callsLockTheirRow) {
            threads(0).execute(OVERTAKING, () -> overtake(earlier, repeat, answer), EXTERNAL_RETRY_WAIT, () -> {});
            threads(0)
                    .after(
                            EXTERNAL_RETRY_WAIT,
                            () -> answer.completeExceptionally(new ParticipantBusyException(
                                    earlier.call + ": an earlier call of this branch is still running", null)));
        }
        return answer;
    }

    private void overtake(
            Job earlier, Supplier<CompletableFuture<TryReply>> repeat, CompletableFuture<TryReply> answer) {
        if (!earlier.answer.isDone() && earlier.isOvertaken.getAsBoolean()) {
            jobs.remove(earlier.call.key(), earlier);
            var _ = repeat.get().whenComplete((reply, failure) -> {
                if (failure == null) {
                    answer.complete(reply);
                } else {
                    answer.completeExceptionally(failure);
                }
            });
        }
    }

    private final class Job implements ConfirmGroups.Member {
        private final QueuedCall call;
        private final CallContext context;
        private final WorkGate.Pass pass;
        private final Supplier<TryReply> work;
        private final BooleanSupplier isOvertaken;
        private final CompletableFuture<TryReply> answer = new CompletableFuture<>();
        private final AtomicBoolean hasBegun = new AtomicBoolean();
        private final int depth;
        private final long arrived = System.nanoTime();

        Job(
                QueuedCall call,
                CallContext context,
                WorkGate.Pass pass,
                Supplier<TryReply> work,
                BooleanSupplier isOvertaken) {
            this.isOvertaken = isOvertaken;
            this.call = call;
            this.context = context;
            this.depth = context.nesting().depth();
            this.pass = pass;
            this.work = work;
        }

        @Override
        public BranchCall branchCall() {
            return (BranchCall) call.call();
        }

        @Override
        public void enqueue() {
            CompletableFuture<Boolean> hasTurn = new CompletableFuture<>();
            var _ = hasTurn.whenComplete((mayRun, closed) -> {
                if (closed == null && mayRun) {
                    runInBudget();
                } else {
                    end(() -> refuse(closed != null));
                }
            });
            call.enqueue(threads(depth), call.kind(), hasTurn);
        }

        @Override
        public void runInBudget() {
            if (hasBegun.get()) {
                return;
            }
            try (BudgetPermit permit = awaitPermit().orElse(null)) {
                end(() -> permit == null ? refuse(pass.isExpired()) : context.call(() -> permit.run(this::run)));
            }
        }

        @Override
        public boolean lendsPermitTo(BooleanSupplier group) {
            try (BudgetPermit permit = awaitPermit().orElse(null)) {
                return permit != null && !pass.isExpired() && permit.run(() -> pass.runPart(group::getAsBoolean));
            }
        }

        @Override
        public void acknowledge() {
            end(() -> TryReply.of(new BranchReply.Done()));
        }

        private Optional<BudgetPermit> awaitPermit() {
            BudgetShare share = shares.computeIfAbsent(
                    List.of(call.kind(), depth),
                    any -> call.call() instanceof BranchCall ? BudgetShare.forBranches() : BudgetShare.forSteps());
            return budget.get()
                    .take(share, depth, call.maxWait().minusNanos(System.nanoTime() - arrived), this::mayWait);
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
            var _ = answer.completeAsync(
                    () -> {
                        try (pass) {
                            return way.get();
                        } finally {
                            jobs.remove(call.key(), this);
                        }
                    },
                    Runnable::run);
            return true;
        }
    }

    synchronized void shutDown() {
        isClosed = true;
        threads.values().forEach(SharedPool::shutDown);
    }
}
