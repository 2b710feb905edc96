package io.coordkit.internal.concurrent;

import io.coordkit.internal.logging.LogText;
import java.time.Duration;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * Ends calls to a store that have no answer within a timeout. All calls have the same limit, so the oldest one ends
 * first, and one timer is enough. A timer for each call would wake the timer's thread at each call. Thread-safe.
 */
public final class CallTimeouts {
    /** The timer looks at least this often, so that its thread ends soon after the last answer, and not at the limit. */
    private static final long MAX_PAUSE_NANOS = Duration.ofSeconds(1).toNanos();

    private final Duration limit;
    private final Queue<Call> calls = new ConcurrentLinkedQueue<>();
    private final AtomicBoolean scheduled = new AtomicBoolean();

    /** @param limit the timeout of each call */
    public CallTimeouts(Duration limit) {
        this.limit = limit;
    }

    private record Call(CompletableFuture<?> answer, long dueAt) {}

    /**
     * Makes the future fail with a {@link TimeoutException} if it is not complete within the limit, counted from now.
     * Returns the same future.
     */
    public <T> CompletableFuture<T> limit(CompletableFuture<T> answer) {
        if (!answer.isDone()) {
            removeUntil(System.nanoTime());
            calls.add(new Call(answer, System.nanoTime() + limit.toNanos()));
            startTimer(limit.toNanos());
        }
        return answer;
    }

    private void startTimer(long nanos) {
        if (scheduled.compareAndSet(false, true)) {
            SharedTimer.after(Duration.ofNanos(Math.min(nanos, MAX_PAUSE_NANOS)), this::endCalls);
        }
    }

    private void endCalls() {
        scheduled.set(false);
        long now = System.nanoTime();
        removeUntil(now);
        Call oldest = calls.peek();
        if (oldest != null) {
            startTimer(oldest.dueAt() - now);
        }
    }

    /** Removes the oldest calls that have an answer, or whose time is over. */
    private void removeUntil(long now) {
        for (Call oldest = calls.peek();
                oldest != null && (oldest.answer().isDone() || oldest.dueAt() - now <= 0);
                oldest = calls.peek()) {
            // An exception costs more than the rest of this method, so it is only created for a call without an answer.
            if (calls.remove(oldest) && !oldest.answer().isDone()) {
                oldest.answer()
                        .completeExceptionally(new TimeoutException("no answer within " + LogText.duration(limit)));
            }
        }
    }
}
