package io.coordkit.txn.core.internal;

import io.coordkit.internal.SharedPool;
import io.coordkit.internal.Shares;
import io.coordkit.internal.WorkGate;
import io.coordkit.txn.TxnException;
import io.coordkit.txn.internal.ServedCalls;
import io.coordkit.txn.spi.BranchCall;
import io.coordkit.txn.spi.BranchReply;
import io.coordkit.txn.spi.Operation;
import io.coordkit.txn.spi.TryReply;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;

/**
 * The threads on which one guarded participant runs its calls, and their end at a close. The kinds of calls get
 * {@link Shares} of the threads. A repeat of a call that still runs or waits gets the same answer, and takes no thread.
 * Thread-safe.
 */
public final class ParticipantWorkers {
    private static final int MAX_WAITING_PER_KIND = 10_000;

    private final SharedPool threads;
    private final boolean callsLockTheirRow;
    private final WorkGate served;
    private final WorkGate ownTries;
    private final ConcurrentMap<Object, Job> jobs = new ConcurrentHashMap<>();

    /** @param callsLockTheirRow whether a cancel would only wait for the running try of its branch */
    public ParticipantWorkers(String participant, SharedPool threads, boolean callsLockTheirRow) {
        this.threads = threads;
        this.callsLockTheirRow = callsLockTheirRow;
        this.served = WorkGate.forStartedWork("Participant '" + participant + "'");
        this.ownTries = WorkGate.forCallers("Participant '" + participant + "'");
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
            return CompletableFuture.failedFuture(closed(call));
        }
        Job job = new Job(call, pass, work);
        Job same = jobs.putIfAbsent(call.key(), job);
        if (same != null) {
            pass.close();
            return same.answer.copy();
        }
        Job undone = call.undoes().map(jobs::get).orElse(null);
        if (undone != null && !undone.end(undone::cancelled) && callsLockTheirRow) {
            var unused = undone.answer.whenComplete((reply, failure) -> job.enqueue());
        } else {
            job.enqueue();
        }
        return job.answer.copy();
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
            if (threads.waiting(call.kind()) >= MAX_WAITING_PER_KIND) {
                end(call::turnAway);
            } else if (!threads.execute(call.kind(), () -> end(this::run), call.maxWait(), () -> end(call::turnAway))) {
                end(() -> {
                    throw closed(call);
                });
            }
        }

        private TryReply run() {
            return pass.run(() -> {
                if (pass.isExpired()) {
                    throw closed(call);
                }
                return work.get();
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

    private static TxnException closed(Object call) {
        return new TxnException(call + ": the participant is closed", null);
    }

    /** Closes as {@link WorkGate} describes. */
    public void close() {
        WorkGate.close(List.of(served, ownTries), WorkGate.GRACE);
        threads.shutDown();
    }
}
