package io.coordkit.txn.internal;

import io.coordkit.internal.admission.ShareLimit;
import io.coordkit.internal.admission.SharedPool;
import io.coordkit.internal.concurrent.Threads;
import io.coordkit.txn.ParticipantBusyException;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;

/**
 * The threads on which a server calls code that may block. Each participant, log or destination has its own, and shares
 * them between its kinds of calls. They exist only while there is work. Thread-safe.
 */
public final class ServerThreads {
    private static final int THREADS = 32;

    private final Threads threads = Threads.ofOpener();
    private final Map<String, SharedPool> pools = new ConcurrentHashMap<>();
    private final String threadName;
    private final ShareLimit limit;
    private final int mostWaiting;
    private final Duration maxWait;

    /** @param maxWait half of the time for which a client waits by default */
    private ServerThreads(String threadName, ShareLimit limit, int mostWaiting, Duration maxWait) {
        this.threadName = threadName;
        this.limit = limit;
        this.mostWaiting = mostWaiting;
        this.maxWait = maxWait;
    }

    public static ServerThreads forEndpoints(String threadName) {
        return new ServerThreads(threadName, ShareLimit.exactly(THREADS), 1_000, Duration.ofMillis(2_500));
    }

    public static ServerThreads forDestinations() {
        return new ServerThreads(
                "coordkit-destination", ShareLimit.growing(THREADS, () -> 0), 200, Duration.ofSeconds(15));
    }

    /**
     * Runs a call. If it finds no thread in time, the result fails with a {@link ParticipantBusyException}.
     *
     * @param name one of the names that the server serves
     */
    public <T> CompletableFuture<T> call(String name, Object kind, Supplier<T> call) {
        SharedPool pool = pools.computeIfAbsent(name, any -> new SharedPool(threads, threadName, limit));
        CompletableFuture<T> result = new CompletableFuture<>();
        Runnable turnAway = () -> result.completeExceptionally(
                new ParticipantBusyException("All threads of '" + name + "' are busy", null));
        if (pool.waiting(kind) >= mostWaiting) {
            turnAway.run();
            return result;
        }
        return result.completeAsync(call, task -> pool.execute(kind, task, maxWait, turnAway));
    }
}
