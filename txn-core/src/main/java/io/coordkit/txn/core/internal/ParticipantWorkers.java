package io.coordkit.txn.core.internal;

import io.coordkit.internal.FairShares;
import io.coordkit.internal.ShareLimit;
import io.coordkit.internal.SharedPool;
import io.coordkit.internal.WorkGate;
import io.coordkit.jdbc.internal.SqlExecutor;
import io.coordkit.txn.ParticipantBusyException;
import io.coordkit.txn.internal.ServedCalls;
import io.coordkit.txn.spi.BranchCall;
import io.coordkit.txn.spi.BranchReply;
import io.coordkit.txn.spi.Operation;
import io.coordkit.txn.spi.TryReply;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The threads on which one guarded participant runs its calls, and their end at a close. The kinds of calls get
 * {@link FairShares} of the threads. A repeat of a call that still runs or waits gets the same answer, and takes no
 * thread. Thread-safe.
 */
public final class ParticipantWorkers {
    public static final int DEFAULT_THREADS = 8;
    private static final Duration OUTSIDE_REPEAT_WAIT = Duration.ofSeconds(2);

    private final Supplier<SharedPool> opener;
    private final boolean callsLockTheirRow;
    private final WorkGate served;
    private final WorkGate ownTries;
    private final ConcurrentMap<Object, Job> jobs = new ConcurrentHashMap<>();

    private @Nullable SharedPool threads;

    /**
     * @param opener runs at the first call, because the size of a connection pool is unknown before the start
     * @param callsLockTheirRow whether a cancel would only wait for the running try of its branch
     */
    public ParticipantWorkers(String participant, Supplier<SharedPool> opener, boolean callsLockTheirRow) {
        this.opener = opener;
        this.callsLockTheirRow = callsLockTheirRow;
        this.served = WorkGate.forStartedWork("Participant '" + participant + "'");
        this.ownTries = WorkGate.forCallers("Participant '" + participant + "'");
    }

    /**
     * The default for calls that hold a connection. Calls that wait for a locked row must leave some to other parts.
     */
    public static ShareLimit limitOn(SqlExecutor database) {
        int room = database.poolSize()
                .map(size -> Math.max(2, size - (size > 4 ? 2 : 1)))
                .orElse(DEFAULT_THREADS);
        return ShareLimit.exactly(Math.min(DEFAULT_THREADS, room));
    }

    private synchronized SharedPool threads() {
        if (threads == null) {
            threads = opener.get();
        }
        return threads;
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
            threads()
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

        Job(QueuedCall call, WorkGate.Pass pass, Supplier<TryReply> work) {
            this.call = call;
            this.pass = pass;
            this.work = work;
        }

        void enqueue() {
            CompletableFuture<Boolean> hasTurn = new CompletableFuture<>();
            var unused = hasTurn.whenComplete((mayRun, closed) -> end(() -> hasTurn.join() ? run() : call.turnAway()));
            call.enqueue(threads(), call.kind(), hasTurn);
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
        threads().shutDown();
    }
}
