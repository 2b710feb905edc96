package io.coordkit.lock.internal.backend;

import io.coordkit.lock.spi.Answer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Keeps calls without a wait out of a busy queue, on a store that cannot test and enter in one step. A rejected call
 * stays in the queue until its client has removed it, and meanwhile rejects the next one. Under load, nobody would get
 * the free lock.
 *
 * <p>So after a refusal, further calls first read whether a request is in their way. Reading first all the time would
 * cost each free lock a round trip. Only the refusal of a call that has entered counts, and only for a moment, because
 * on ZooKeeper it takes an entry to remove an expired lease.
 *
 * <p>Of the calls that need the lock alone, at most one can get it. So one of them goes to the store at a time, and those
 * that arrive meanwhile share the next answer. Thread-safe.
 */
public final class TryGate {
    private static final Duration REMEMBERED = Duration.ofMillis(100);

    private static final Answer BUSY = new Answer.Pending(REMEMBERED);

    private final LongSupplier ticker;
    /** For each queue with a call under way, the calls that have arrived since. */
    private final Map<Object, List<Call>> arrived = new HashMap<>();
    /** The oldest comes first. */
    private final Map<Object, Long> refusedAt = new LinkedHashMap<>();

    private record Call(
            Supplier<CompletionStage<Boolean>> isTaken,
            Supplier<CompletionStage<Answer>> enter,
            CompletableFuture<Answer> answer) {}

    /** @param ticker the monotonic time in nanoseconds */
    public TryGate(LongSupplier ticker) {
        this.ticker = ticker;
    }

    /**
     * Makes the first call of a request that does not wait.
     *
     * @param queue identifies the requests that can be in the way
     * @param exclusive false for a reader
     * @param isTaken reads whether there is such a request, and not from a stale replica
     * @param enter joins the queue
     */
    public CompletionStage<Answer> requestOnce(
            Object queue,
            boolean exclusive,
            Supplier<CompletionStage<Boolean>> isTaken,
            Supplier<CompletionStage<Answer>> enter) {
        Call call = new Call(isTaken, enter, new CompletableFuture<>());
        if (!exclusive) {
            send(queue, call);
        } else if (!waitsForOther(queue, call)) {
            sendForAll(queue, List.of(call));
        }
        return call.answer();
    }

    private synchronized boolean waitsForOther(Object queue, Call call) {
        List<Call> waiting = arrived.putIfAbsent(queue, new ArrayList<>());
        return waiting != null && waiting.add(call);
    }

    /** @param asGroup whether later calls wait for the answer to the returned ones, if there are any */
    private synchronized List<Call> takeArrived(Object queue, boolean asGroup) {
        List<Call> waiting = Objects.requireNonNull(arrived.remove(queue));
        if (asGroup && !waiting.isEmpty()) {
            arrived.put(queue, new ArrayList<>());
        }
        return waiting;
    }

    private void sendForAll(Object queue, List<Call> group) {
        var _ = group.get(0).answer().whenComplete((answer, failure) -> {
            List<Call> others = group.subList(1, group.size());
            if (failure != null) { // the reason may be the first call's own, such as its TTL
                Stream.concat(others.stream(), takeArrived(queue, false).stream())
                        .forEach(other -> send(queue, other));
                return;
            }
            others.forEach(other -> other.answer().complete(BUSY));
            List<Call> next = takeArrived(queue, true);
            if (!next.isEmpty()) {
                sendForAll(queue, next);
            }
        });
        send(queue, group.get(0));
    }

    private void send(Object queue, Call call) {
        var _ = CompletableFuture.completedFuture(isRecent(queue))
                .thenCompose(recent -> recent ? call.isTaken().get() : CompletableFuture.completedStage(false))
                .thenCompose(taken -> taken ? CompletableFuture.completedStage(BUSY) : enter(queue, call))
                .whenComplete((answer, failure) -> {
                    if (failure == null) {
                        call.answer().complete(answer);
                    } else {
                        call.answer().completeExceptionally(failure);
                    }
                });
    }

    private CompletionStage<Answer> enter(Object queue, Call call) {
        return call.enter().get().thenApply(answer -> {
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
