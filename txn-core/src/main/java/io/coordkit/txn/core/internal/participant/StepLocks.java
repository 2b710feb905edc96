package io.coordkit.txn.core.internal.participant;

import io.coordkit.internal.admission.ShareLimit;
import io.coordkit.internal.admission.SharedPool;
import io.coordkit.internal.concurrent.Threads;
import io.coordkit.lock.MultiHold;
import io.coordkit.txn.ParticipantBusyException;
import io.coordkit.txn.RefusedException;
import io.coordkit.txn.TxnException;
import io.coordkit.txn.internal.ClosingException;
import io.coordkit.txn.spi.BranchCall;
import io.coordkit.txn.spi.TryReply;
import java.time.Duration;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentMap;
import java.util.function.IntSupplier;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Holds locks around the steps of a participant. A call waits for its locks on other threads than those of the steps. So
 * it keeps no connection meanwhile, and delays no call that has its locks. The calls for the same lock get one share of
 * these threads, so a busy lock stops no calls for other locks. Thread-safe.
 */
public final class StepLocks implements AutoCloseable {
    /** Threads that wait for locks cost little, so there are more of them than of threads for steps. */
    private static final int WAITERS_PER_STEP = 4;

    private static final int MAX_WAITERS = 10_000;

    /** The kind of work that computes the names of the locks. That is code of the application, and may block. */
    private static final String NAMING = "naming";

    private final StepLockOptions locking;
    private final Threads threads;
    private final IntSupplier steps;
    private @Nullable SharedPool waiters;
    private final Set<Thread> acquiring = ConcurrentHashMap.newKeySet();

    /** For each lock, the number of unanswered calls that need it. */
    private final Map<String, Integer> demand = new ConcurrentHashMap<>();

    private final LongSupplier nanos;
    private volatile boolean isClosed;

    /** A retried call shares the answer of the running one. Otherwise it would wait for that one's locks. */
    private final ConcurrentMap<Object, CompletableFuture<TryReply>> running = new ConcurrentHashMap<>();

    private final Map<Object, MultiHold> held = new ConcurrentHashMap<>();

    /** Starts a step on the participant's own threads. */
    @FunctionalInterface
    public interface LockedStep {
        /** Starts the step. {@code holds} is null if the request needs no locks. */
        CompletionStage<TryReply> start(@Nullable MultiHold holds);
    }

    /**
     * @param steps how many steps the participant runs at the same time. It is read at the first call, because the size
     *     of a connection pool is unknown before the start
     * @param nanos a monotonic clock
     */
    public StepLocks(StepLockOptions locking, Threads threads, IntSupplier steps, LongSupplier nanos) {
        this.locking = locking;
        this.threads = threads;
        this.steps = steps;
        this.nanos = nanos;
    }

    private synchronized SharedPool waiters() {
        if (waiters == null) {
            int limit = (int) Math.min(MAX_WAITERS, (long) WAITERS_PER_STEP * steps.getAsInt());
            waiters = new SharedPool(threads, "coordkit-participant-locks", ShareLimit.exactly(limit));
        }
        return waiters;
    }

    /** Runs the step under its locks. Cancelling the result neither stops the step nor releases the locks early. */
    public CompletableFuture<TryReply> around(BranchCall call, LockedStep step) {
        return aroundUnless(call, () -> CompletableFuture.completedStage(Optional.empty()), step);
    }

    /** As {@link #around}, unless {@code withoutLocks} has an answer. It runs first, and never twice at the same time. */
    public CompletableFuture<TryReply> aroundUnless(
            BranchCall call, Supplier<CompletionStage<Optional<TryReply>>> withoutLocks, LockedStep step) {
        Object key = QueuedCall.of(call).key();
        CompletableFuture<TryReply> reply = new CompletableFuture<>();
        CompletableFuture<TryReply> earlier = running.putIfAbsent(key, reply);
        if (earlier != null) {
            return earlier.copy();
        }
        var _ = CompletableFuture.completedFuture(withoutLocks)
                .thenCompose(Supplier::get)
                .thenCompose(
                        early -> early.map(CompletableFuture::completedFuture).orElseGet(() -> submit(call, step)))
                .whenComplete((answer, failure) -> {
                    running.remove(key);
                    if (failure == null) {
                        reply.complete(answer);
                    } else {
                        reply.completeExceptionally(failure);
                    }
                });
        return reply.copy();
    }

    /** Throws if this call holds locks, and one of them is known to be lost. */
    public void check(BranchCall call) {
        MultiHold holds = held.get(QueuedCall.of(call).key());
        if (holds != null) {
            holds.check();
        }
    }

    private CompletableFuture<TryReply> submit(BranchCall call, LockedStep step) {
        long arrived = nanos.getAsLong();
        return inShare(call, NAMING, () -> {
            List<String> wanted = List.copyOf(locking.names().apply(call));
            if (wanted.isEmpty()) {
                return step.start(null);
            }
            wanted.forEach(name -> demand.merge(name, 1, Integer::sum));
            List<String> busiest =
                    List.of(Collections.max(wanted, Comparator.comparing(name -> demand.getOrDefault(name, 0))));
            return inShare(call, busiest, () -> lockAndStart(call, wanted, step, arrived))
                    .whenComplete((reply, failure) -> wanted.forEach(
                            name -> demand.computeIfPresent(name, (same, calls) -> calls == 1 ? null : calls - 1)));
        });
    }

    private CompletableFuture<TryReply> inShare(
            BranchCall call, Object kind, Supplier<CompletionStage<TryReply>> work) {
        CompletableFuture<Boolean> hasTurn = new CompletableFuture<>();

        CompletableFuture<TryReply> reply = hasTurn.thenCompose(mayRun -> {
            try {
                return mayRun ? work.get() : refuse(call, StepLockOptions.crowded());
            } catch (RefusedException e) {
                return refuse(call, e);
            }
        });
        if (!kind.equals(NAMING) && waiters().continueAs(kind)) {
            hasTurn.complete(true);
        } else {
            QueuedCall.of(call).enqueue(waiters(), kind, hasTurn);
        }
        return reply;
    }

    /** Only a try may be refused. A confirm or cancel fails, so that it is retried. */
    private static CompletionStage<TryReply> refuse(BranchCall call, RefusedException refusal) {
        if (QueuedCall.isNewWork(call)) {
            return CompletableFuture.completedStage(TryReply.of(refusal.toReply()));
        }
        String message = call + " did not get the locks of its try: " + refusal.getMessage();
        throw StepLockOptions.isBusy(refusal)
                ? new ParticipantBusyException(message, null)
                : new TxnException(message + ". The function of locking(...) may refuse only before the try", refusal);
    }

    private CompletionStage<TryReply> lockAndStart(
            BranchCall call, List<String> wanted, LockedStep step, long arrived) {
        MultiHold holds;
        acquiring.add(Thread.currentThread());
        try {
            if (isClosed) {
                throw closed(call, null);
            }
            holds = locking.acquire(call, wanted, Duration.ofNanos(nanos.getAsLong() - arrived));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw closed(call, e);
        } finally {
            acquiring.remove(Thread.currentThread());
        }
        Object key = QueuedCall.of(call).key();
        held.put(key, holds);
        // Inside a stage, so that the locks are also released if the start throws.
        return CompletableFuture.completedFuture(holds).thenCompose(step::start).whenComplete((answer, failure) -> {
            held.remove(key);
            holds.close();
        });
    }

    private static TxnException closed(BranchCall call, @Nullable Exception cause) {
        return new ClosingException(call, "participant", cause);
    }

    /**
     * Calls that still wait for their locks fail, so their coordinators retry them. Steps that have begun keep their
     * locks until they end, and get their answers.
     */
    @Override
    public void close() {
        isClosed = true;
        waiters().shutDown();
        acquiring.forEach(Thread::interrupt);
    }
}
