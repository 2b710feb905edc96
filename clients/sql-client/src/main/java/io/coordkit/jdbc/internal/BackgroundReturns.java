package io.coordkit.jdbc.internal;

import io.coordkit.internal.CloseDeadline;
import io.coordkit.internal.budget.BudgetPermit;
import io.coordkit.internal.budget.ConnectionBudget;
import io.coordkit.internal.concurrent.Uninterruptibly;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeoutException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Restores connections and gives them back on other threads, so that a committed step need not wait for that round trip.
 * Until it is back, each connection has a permit of the budget. Thread-safe.
 */
final class BackgroundReturns {
    private static final Duration WAIT_AT_CLOSE = Duration.ofSeconds(1);
    private static final Logger log = LoggerFactory.getLogger(BackgroundReturns.class);

    private final Executor threads;
    private final Map<BudgetPermit, CompletableFuture<Boolean>> running = new ConcurrentHashMap<>();

    BackgroundReturns(Executor threads) {
        this.threads = threads;
    }

    /** Runs the task on another thread, or on this one if the budget has no permit to spare. */
    void run(ConnectionBudget budget, Runnable giveBack) {
        BudgetPermit permit = BudgetPermit.tryAnother(budget).orElse(null);
        if (permit == null) {
            giveBack.run();
            return;
        }
        CompletableFuture<Boolean> isBack = new CompletableFuture<>();
        running.put(permit, isBack);
        threads.execute(() -> {
            try {
                giveBack.run();
            } finally {
                permit.close();
                running.remove(permit);
                isBack.complete(true);
            }
        });
    }

    /** Waits until the connections are back, unless their server is silent. */
    void await() {
        try {
            Uninterruptibly.get(
                    CompletableFuture.allOf(running.values().toArray(CompletableFuture<?>[]::new)),
                    CloseDeadline.graceLeft(WAIT_AT_CLOSE));
        } catch (ExecutionException | TimeoutException e) {
            log.debug("A connection is not back yet. It follows when its server answers, or at its time limit", e);
        }
    }
}
