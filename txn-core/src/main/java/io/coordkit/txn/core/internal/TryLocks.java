package io.coordkit.txn.core.internal;

import io.coordkit.internal.Threads;
import io.coordkit.lock.MultiHold;
import io.coordkit.txn.ParticipantBusyException;
import io.coordkit.txn.RefusedException;
import io.coordkit.txn.TxnException;
import io.coordkit.txn.internal.BranchIdentity;
import io.coordkit.txn.spi.BranchCall;
import io.coordkit.txn.spi.Operation;
import io.coordkit.txn.spi.TryReply;
import io.coordkit.txn.spi.TxnOrigin;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentMap;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.function.Function;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Holds locks around the tries of a participant. A try waits for its locks on other threads than those of the steps. So
 * it keeps no connection meanwhile, and delays no confirm or cancel. Thread-safe.
 */
public final class TryLocks implements AutoCloseable {
    /** Threads that wait for locks cost little, so there are more of them than of threads for steps. */
    private static final int WAITERS_PER_STEP = 4;

    private static final int MAX_QUEUE = 10_000;

    private final Locking locking;
    private final ThreadPoolExecutor waiters;
    private final LongSupplier nanos;

    /** A repeated try shares the answer of the running one. Otherwise it would wait for that one's locks. */
    private final ConcurrentMap<SameTry, CompletableFuture<TryReply>> running = new ConcurrentHashMap<>();

    private record SameTry(BranchIdentity branch, Operation operation, TxnOrigin origin) {}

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
    public TryLocks(Locking locking, Threads threads, int steps, LongSupplier nanos) {
        this.locking = locking;
        this.waiters = threads.pool(
                "coordkit-participant-locks", (int) Math.min(MAX_QUEUE, (long) WAITERS_PER_STEP * steps), MAX_QUEUE);
        this.nanos = nanos;
    }

    /** Runs the try under its locks. Cancelling the result neither stops the try nor releases the locks early. */
    public CompletableFuture<TryReply> around(BranchCall call, LockedTry step) {
        SameTry key = new SameTry(BranchIdentity.of(call), call.operation(), call.origin());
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
        try {
            return CompletableFuture.supplyAsync(() -> lockAndStart(call, step, arrived), waiters)
                    .thenCompose(Function.identity());
        } catch (RejectedExecutionException e) {
            return CompletableFuture.failedFuture(
                    waiters.isShutdown()
                            ? closed(call, e)
                            : new ParticipantBusyException(call + ": too many tries wait for their locks", e));
        }
    }

    private CompletionStage<TryReply> lockAndStart(BranchCall call, LockedTry step, long arrived) {
        if (waiters.isShutdown()) {
            throw closed(call, null);
        }
        MultiHold holds;
        try {
            holds = locking.acquire(call, Duration.ofNanos(nanos.getAsLong() - arrived));
        } catch (RefusedException e) {
            return CompletableFuture.completedFuture(TryReply.of(e.toReply()));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw closed(call, e);
        }
        if (holds == null) {
            return step.start(null);
        }
        // Inside a stage, so that the locks are also released if the start throws.
        return CompletableFuture.completedFuture(holds)
                .thenCompose(step::start)
                .whenComplete((answer, failure) -> holds.close());
    }

    private static TxnException closed(BranchCall call, @Nullable Exception cause) {
        return new TxnException(call + ": the participant is closed", cause);
    }

    /**
     * Tries that still wait for their locks fail, so their coordinators repeat them. Tries that have begun keep their
     * locks until they end, and get their answers.
     */
    @Override
    public void close() {
        waiters.shutdownNow().forEach(Runnable::run); // each of them fails at once
    }
}
