package io.coordkit.txn.twophase;

import io.coordkit.internal.concurrent.Threads;
import io.coordkit.txn.TxnStatus;
import io.coordkit.txn.internal.TxnCommands;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Finds the outcome of an earlier run of a transaction, after the body of a later run has failed. Such a body often
 * fails just because the earlier run has committed, for example on a duplicate key. Thread-safe.
 */
final class EarlierRuns implements AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(EarlierRuns.class);
    private static final Duration LEAST_WAIT = Duration.ofSeconds(1);
    private static final int THREADS = 8;
    private static final int QUEUE = 10_000;

    private final ThreadPoolExecutor threads = Threads.ofOpener().pool("coordkit-2pc-outcome", THREADS, QUEUE);
    private final Function<String, Optional<TxnStatus>> outcomes;

    /** @param outcomes returns the outcome for a global id, and may block */
    EarlierRuns(Function<String, Optional<TxnStatus>> outcomes) {
        this.outcomes = outcomes;
    }

    /**
     * Returns the outcome; empty if there is none, or if it is unknown.
     *
     * @param left the time until the transaction's timeout. This method waits for that long, but for at least 1 s
     */
    Optional<TxnStatus> find(String gid, Duration left) {
        try {
            return CompletableFuture.supplyAsync(() -> outcomes.apply(gid), threads)
                    .get(Math.max(left.toNanos(), LEAST_WAIT.toNanos()), TimeUnit.NANOSECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } catch (ExecutionException | TimeoutException | RejectedExecutionException e) {
            log.warn(
                    "Transaction {}: its body has failed, and it is unknown whether an earlier run has committed it."
                            + " Cause: {}. Call outcome(gid) later, or run: {}",
                    gid,
                    e.toString(),
                    TxnCommands.show(gid));
        }
        return Optional.empty();
    }

    @Override
    public void close() {
        threads.shutdown();
    }
}
