package io.coordkit.txn.core.internal;

import io.coordkit.internal.concurrent.Uninterruptibly;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;

/**
 * Gathers calls that can share a commit. The calls that arrive while one group runs form the next group. So a call never
 * waits for company, and it begins at once if no group runs.
 *
 * <p>A group that waits for a locked row must not stop the others. So the next group begins at the latest when the one
 * before has run for {@link #MAX_WAIT}. Thread-safe.
 *
 * @param <C> a call
 */
public final class CallGroups<C> {
    private static final int MAX_SIZE = 32;
    private static final Duration MAX_WAIT = Duration.ofMillis(20);

    /** Further calls run alone, and so count towards the limit of their own queue. */
    private static final int MAX_WAITING = 1_000;

    /** Threads for the groups. */
    @FunctionalInterface
    public interface Starter<C> {
        /** Runs the task on a thread that may serve this call. Returns false if such threads are shut down. */
        boolean start(C call, Runnable task);
    }

    private record Turn(long began, CompletableFuture<Boolean> ended) {}

    private final Starter<C> threads;
    private final Consumer<List<C>> together;
    private final Consumer<C> alone;

    /** While it is not empty, exactly one task is on its way to take the next group. Guarded by this. */
    private final Queue<C> waiting = new ArrayDeque<>();

    private volatile Turn latest = new Turn(0, CompletableFuture.completedFuture(true));

    /**
     * @param together runs a group on this thread. The group may have only one call
     * @param alone starts a call that gets no group, and does not wait for it
     */
    public CallGroups(Starter<C> threads, Consumer<List<C>> together, Consumer<C> alone) {
        this.threads = threads;
        this.together = together;
        this.alone = alone;
    }

    public void add(C call) {
        int before;
        synchronized (this) {
            before = waiting.size();
            if (before < MAX_WAITING) {
                waiting.add(call);
            }
        }
        if (before == 0) {
            startNext(call);
        } else if (before == MAX_WAITING) {
            alone.accept(call);
        }
    }

    private void startNext(C first) {
        if (!threads.start(first, this::runNext)) {
            take(MAX_WAITING).forEach(alone);
        }
    }

    private void runNext() {
        await(latest);
        Turn mine = new Turn(System.nanoTime(), new CompletableFuture<>());
        latest = mine;
        List<C> group;
        C next;
        synchronized (this) {
            group = take(MAX_SIZE);
            next = waiting.peek();
        }
        try {
            if (next != null) {
                startNext(next);
            }
            together.accept(group);
        } finally {
            mine.ended().complete(true);
        }
    }

    private static void await(Turn earlier) {
        if (earlier.ended().isDone()) {
            return;
        }
        try {
            Uninterruptibly.get(earlier.ended(), MAX_WAIT.minusNanos(System.nanoTime() - earlier.began()));
        } catch (ExecutionException | TimeoutException e) {
            // Both groups run at the same time.
        }
    }

    private synchronized List<C> take(int most) {
        List<C> calls = new ArrayList<>();
        while (calls.size() < most && !waiting.isEmpty()) {
            calls.add(waiting.remove());
        }
        return calls;
    }
}
