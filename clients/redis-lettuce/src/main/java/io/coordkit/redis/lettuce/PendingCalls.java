package io.coordkit.redis.lettuce;

import io.coordkit.internal.logging.LogText;
import io.lettuce.core.RedisCommandTimeoutException;
import io.netty.util.concurrent.EventExecutorGroup;
import java.time.Duration;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * Ends calls that Redis does not answer in time. By default, Lettuce waits for ever. One timer serves all calls,
 * because a timer for each call would cost more than the call itself. Thread-safe.
 */
final class PendingCalls {
    private final Duration limit;
    private final Duration tick;
    private final EventExecutorGroup timers;
    /** The calls in the order in which they time out. Answered calls are removed at the next tick. */
    private final Queue<Call> calls = new ConcurrentLinkedQueue<>();

    private final AtomicBoolean ticking = new AtomicBoolean();

    private record Call(CompletableFuture<?> answer, long sentAt) {}

    PendingCalls(Duration limit, EventExecutorGroup timers) {
        this.limit = limit;
        this.tick = limit.dividedBy(10);
        this.timers = timers;
    }

    /** Makes the call fail if it is not answered in time. */
    void add(CompletableFuture<?> answer) {
        calls.add(new Call(answer, System.nanoTime()));
        startTicking();
    }

    private void startTicking() {
        if (!ticking.get() && ticking.compareAndSet(false, true)) {
            var _ = timers.schedule(this::tick, tick.toMillis(), TimeUnit.MILLISECONDS);
        }
    }

    private void tick() {
        long now = System.nanoTime();
        Call first = calls.peek();
        while (first != null && (first.answer().isDone() || now - first.sentAt() > limit.toNanos())) {
            calls.remove();
            if (!first.answer().isDone()) {
                first.answer()
                        .completeExceptionally(
                                new RedisCommandTimeoutException("no answer within " + LogText.duration(limit)));
            }
            first = calls.peek();
        }
        ticking.set(false);
        if (!calls.isEmpty()) {
            startTicking();
        }
    }
}
