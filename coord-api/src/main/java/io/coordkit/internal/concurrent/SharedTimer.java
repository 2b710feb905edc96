package io.coordkit.internal.concurrent;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;

/**
 * The timer for the timeouts and retries of all clients. It replaces the JDK's timer behind {@code orTimeout},
 * {@code completeOnTimeout} and {@code delayedExecutor}, which any slow callback of the application can block.
 *
 * <p>It is static, because a release must still be retried after its client has closed. Its thread ends when no task
 * waits, so there is nothing to close. A task must be short, and so must the callbacks of a future that it completes.
 * Of the application's code, only observers may run here, because they must not block. Thread-safe.
 */
public final class SharedTimer {
    private static final DelayedTasks TASKS =
            new DelayedTasks(task -> Threads.withoutOpener("coordkit-timer", task), Duration.ofSeconds(1));

    private SharedTimer() {}

    public static void after(Duration delay, Runnable task) {
        var _ = TASKS.after(delay, task);
    }

    /** As {@link #after}, for a task that a close cancels. Otherwise the thread would stay for the whole delay. */
    public static Future<?> cancellable(Duration delay, Runnable task) {
        return TASKS.after(delay, task);
    }

    /** Fails the future with a {@link TimeoutException} if it is incomplete after the timeout. Returns the same future. */
    public static <T extends @Nullable Object> CompletableFuture<T> failAfter(
            Duration timeout, CompletableFuture<T> future) {
        return unlessDone(timeout, future, () -> future.completeExceptionally(new TimeoutException()));
    }

    /** Completes the future with the value if it is incomplete after the timeout. Returns the same future. */
    public static <T extends @Nullable Object> CompletableFuture<T> completeAfter(
            Duration timeout, @Nullable T value, CompletableFuture<T> future) {
        return unlessDone(timeout, future, () -> future.complete(value));
    }

    private static <T extends @Nullable Object> CompletableFuture<T> unlessDone(
            Duration timeout, CompletableFuture<T> future, Runnable end) {
        if (!future.isDone()) {
            Future<?> alarm = TASKS.after(timeout, end);
            var _ = future.whenComplete((result, failure) -> alarm.cancel(false));
        }
        return future;
    }
}
