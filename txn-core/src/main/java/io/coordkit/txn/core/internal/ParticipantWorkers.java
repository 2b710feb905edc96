package io.coordkit.txn.core.internal;

import io.coordkit.internal.Threads;
import io.coordkit.internal.WorkGate;
import io.coordkit.txn.ParticipantBusyException;
import io.coordkit.txn.TxnException;
import io.coordkit.txn.internal.ServedCalls;
import io.coordkit.txn.spi.BranchCall;
import io.coordkit.txn.spi.Operation;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.function.Supplier;

/** The threads on which one guarded participant runs its calls, and their end at a close. Thread-safe. */
public final class ParticipantWorkers {
    private static final int MAX_QUEUE = 10_000;

    private final ThreadPoolExecutor threads;
    private final WorkGate served;
    private final WorkGate ownTries;

    public ParticipantWorkers(String participant, Threads factory, String threadName, int size) {
        this.threads = factory.pool(threadName, size, MAX_QUEUE);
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

    /** Runs the work for a call on one of the threads, unless the returned future is cancelled before. */
    public <T> CompletableFuture<T> submit(WorkGate gate, Object call, Supplier<T> work) {
        WorkGate.Pass pass = gate.tryEnter().orElse(null);
        if (pass == null) {
            return CompletableFuture.failedFuture(closed(call));
        }
        try {
            return CompletableFuture.supplyAsync(
                    () -> pass.run(() -> {
                        if (pass.isExpired()) {
                            throw closed(call);
                        }
                        return work.get();
                    }),
                    task -> threads.execute(() -> {
                        try (pass) { // a cancelled task does nothing
                            task.run();
                        }
                    }));
        } catch (RejectedExecutionException e) {
            pass.close();
            return CompletableFuture.failedFuture(
                    threads.isShutdown()
                            ? closed(call)
                            : new ParticipantBusyException(call + ": too many calls are waiting", e));
        }
    }

    private static TxnException closed(Object call) {
        return new TxnException(call + ": the participant is closed", null);
    }

    /** Closes as {@link WorkGate} describes. */
    public void close() {
        WorkGate.close(List.of(served, ownTries), WorkGate.GRACE);
        threads.shutdown();
    }
}
