package io.coordkit.lock.internal;

import io.coordkit.lock.spi.Answer;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * Keeps calls without a wait out of a busy queue, on a store that cannot test and enter in one step. A refused call
 * stays in the queue until its client has removed it, and meanwhile refuses the next one. Under load, nobody would get
 * the free lock.
 *
 * <p>So after a refusal, further calls first read whether a request is in their way. Reading first all the time would
 * cost each free lock a round trip. Only the refusal of a call that has entered counts, and only for a moment, because
 * on ZooKeeper it takes an entry to remove an expired lease. Thread-safe.
 */
public final class RecentRefusals {
    private static final Duration REMEMBERED = Duration.ofMillis(100);

    private final LongSupplier ticker;
    /** The oldest comes first. */
    private final Map<Object, Long> refusedAt = new LinkedHashMap<>();

    /** @param ticker the monotonic time in nanoseconds */
    public RecentRefusals(LongSupplier ticker) {
        this.ticker = ticker;
    }

    /**
     * Makes the first call of a request that does not wait.
     *
     * @param queue identifies the requests that can be in the way
     * @param isTaken reads whether there is such a request, and not from a stale replica
     * @param enter joins the queue
     */
    public CompletionStage<Answer> requestOnce(
            Object queue, Supplier<CompletionStage<Boolean>> isTaken, Supplier<CompletionStage<Answer>> enter) {
        if (!isRecent(queue)) {
            return enter(queue, enter);
        }
        return isTaken.get()
                .thenCompose(taken ->
                        taken ? CompletableFuture.completedStage(new Answer.Pending(REMEMBERED)) : enter(queue, enter));
    }

    private CompletionStage<Answer> enter(Object queue, Supplier<CompletionStage<Answer>> enter) {
        return enter.get().thenApply(answer -> {
            if (answer instanceof Answer.Pending) {
                note(queue);
            }
            return answer;
        });
    }

    private synchronized void note(Object queue) {
        refusedAt.remove(queue);
        refusedAt.put(queue, ticker.getAsLong());
    }

    private synchronized boolean isRecent(Object queue) {
        long now = ticker.getAsLong();
        var oldest = refusedAt.values().iterator();
        while (oldest.hasNext() && now - oldest.next() >= REMEMBERED.toNanos()) {
            oldest.remove();
        }
        return refusedAt.containsKey(queue);
    }
}
