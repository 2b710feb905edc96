package io.coordkit.txn.core.internal.participant;

import io.coordkit.internal.admission.ShareLimit;
import io.coordkit.internal.admission.SharedPool;
import io.coordkit.internal.concurrent.Threads;
import io.coordkit.lock.MultiHold;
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
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentMap;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Holds locks around the tries of a participant. A try waits for its locks on other threads than those of the steps. So
 * it keeps no connection meanwhile, and delays no confirm or cancel. The tries for the same lock get one share of
 * these threads, so a busy lock stops no tries for other locks. Thread-safe.
 */
public final class TryLocks implements AutoCloseable {
    /** Threads that wait for locks cost little, so there are more of them than of threads for steps. */
    private static final int WAITERS_PER_STEP = 4;

    private static final int MAX_WAITERS = 10_000;

    /** The kind of work that computes the names of the locks. That is code of the application, and may block. */
    private static final String NAMING = "naming";

    private final TryLockOptions locking;
    private final SharedPool waiters;
    private final Set<Thread> acquiring = ConcurrentHashMap.newKeySet();

    /** For each lock, the number of unanswered tries that need it. */
    private final Map<String, Integer> demand = new ConcurrentHashMap<>();

    private final LongSupplier nanos;
    private volatile boolean isClosed;

    /** A retried try shares the answer of the running one. Otherwise it would wait for that one's locks. */
    private final ConcurrentMap<Object, CompletableFuture<TryReply>> running = new ConcurrentHashMap<>();

    /** Starts a try on the participant's own threads. */
    @FunctionalInterface
    public interface LockedTry {
        /** Starts the try. {@code holds} is null if the request needs no locks. */
        CompletionStage<TryReply> start(@Nullable MultiHold holds);
    }

    /**
     * @param steps how many steps the participant runs at the same time
     * @param nanos a monotonic clock
     */
    public TryLocks(TryLockOptions locking, Threads threads, int steps, LongSupplier nanos) {
        this.locking = locking;
        this.waiters = new SharedPool(threads, "coordkit-participant-locks", ShareLimit.exactly((int)
                Math.min(MAX_WAITERS, (long) WAITERS_PER_STEP * steps)));
        this.nanos = nanos;
    }

    /** Runs the try under its locks. Cancelling the result neither stops the try nor releases the locks early. */
    public CompletableFuture<TryReply> around(BranchCall call, LockedTry step) {
        Object key = QueuedCall.of(call).key();
        CompletableFuture<TryReply> reply = new CompletableFuture<>();
        CompletableFuture<TryReply> earlier = running.putIfAbsent(key, reply);
        if (earlier != null) {
            return earlier.copy();
        }
        var unused = submit(call, step).whenComplete((answer, failure) -> {
            running.remove(key);
            if (failure == null) {
                reply.complete(answer);
            } else {
                reply.completeExceptionally(failure);
            }
        });
        return reply.copy();
    }

    private CompletableFuture<TryReply> submit(BranchCall call, LockedTry step) {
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
                            name -> demand.computeIfPresent(name, (same, tries) -> tries == 1 ? null : tries - 1)));
        });
    }

    private CompletableFuture<TryReply> inShare(
            BranchCall call, Object kind, Supplier<CompletionStage<TryReply>> work) {
        CompletableFuture<Boolean> hasTurn = new CompletableFuture<>();

        CompletableFuture<TryReply> reply = hasTurn.thenCompose(mayRun -> {
            try {
                return mayRun ? work.get() : CompletableFuture.completedStage(TryReply.of(TryLockOptions.crowded()));
            } catch (RefusedException e) {
                return CompletableFuture.completedStage(TryReply.of(e.toReply()));
            }
        });
        if (!kind.equals(NAMING) && waiters.continueAs(kind)) {
            hasTurn.complete(true);
        } else {
            QueuedCall.of(call).enqueue(waiters, kind, hasTurn);
        }
        return reply;
    }

    private CompletionStage<TryReply> lockAndStart(BranchCall call, List<String> wanted, LockedTry step, long arrived) {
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
        // Inside a stage, so that the locks are also released if the start throws.
        return CompletableFuture.completedFuture(holds)
                .thenCompose(step::start)
                .whenComplete((answer, failure) -> holds.close());
    }

    private static TxnException closed(BranchCall call, @Nullable Exception cause) {
        return new ClosingException(call, "participant", cause);
    }

    /**
     * Tries that still wait for their locks fail, so their coordinators retry them. Tries that have begun keep their
     * locks until they end, and get their answers.
     */
    @Override
    public void close() {
        isClosed = true;
        waiters.shutDown();
        acquiring.forEach(Thread::interrupt);
    }
}
