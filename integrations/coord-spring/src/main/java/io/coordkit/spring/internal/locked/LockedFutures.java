package io.coordkit.spring.internal.locked;

import io.coordkit.internal.logging.Causes;
import io.coordkit.lock.Hold;
import io.coordkit.lock.internal.AwaitedRelease;
import io.coordkit.spring.Locked;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.core.task.TaskDecorator;

/**
 * Holds the lock of a {@link Locked} method until its future has ended. The caller gets another future. Cancelling that
 * one never reaches the method's own future, because the work would continue unseen. Thread-safe.
 */
record LockedFutures(LockRequests requests, ThreadHolds holds, ObjectProvider<TaskDecorator> decorators) {

    /** Returns at once, and runs the method on the thread that gets the lock. */
    CompletableFuture<@Nullable Object> start(LockedCall call) {
        CompletableFuture<@Nullable Object> result = new CompletableFuture<>();
        AtomicReference<@Nullable Hold> granted = new AtomicReference<>();
        Runnable task = decorated(() -> {
            Hold hold = Objects.requireNonNull(granted.getAndSet(null));
            try {
                if (result.isDone()) {
                    hold.close();
                } else {
                    run(call, hold, result);
                }
            } catch (Exception | Error e) {
                result.completeExceptionally(e);
            }
        });
        LockRequests.Request request = requests.acquireAsync(call, holds::find);
        var _ = result.whenComplete((value, failure) -> request.hold().cancel(false));
        request.whenAnswered((hold, failure) -> {
            if (failure == null) {
                granted.set(hold);
                try {
                    task.run();
                } catch (RuntimeException | Error e) { // of a decorator
                    result.completeExceptionally(e);
                }
                if (granted.getAndSet(null) != null) {
                    hold.close();
                    result.completeExceptionally(call.method().refused("a TaskDecorator did not run the method"));
                }
            } else if (call.isSkippedAfter(failure)) {
                result.complete(null);
            } else {
                result.completeExceptionally(failure);
            }
        });
        return result;
    }

    /** Decorators carry values of the caller's thread, such as its security context, to the thread of the method. */
    private Runnable decorated(Runnable task) {
        Runnable decorated = task;
        for (TaskDecorator decorator : decorators.orderedStream().toList()) {
            decorated = decorator.decorate(decorated);
        }
        return decorated;
    }

    /** Waits for the lock and runs the method on the current thread, which belongs to {@code @Async}. */
    @Nullable
    Object runHere(LockedCall call) throws Exception {
        boolean replaceable = call.method().method().getReturnType().isAssignableFrom(CompletableFuture.class);
        Optional<Hold> hold = requests.acquire(call);
        if (hold.isEmpty()) {
            return replaceable ? CompletableFuture.completedFuture(null) : null;
        }
        CompletableFuture<@Nullable Object> result = new CompletableFuture<>();
        Object own = run(call, hold.get(), result);
        return replaceable ? result : own;
    }

    /** Closes the hold when the work has ended, and then completes the result. Returns the method's own future. */
    private @Nullable Object run(LockedCall call, Hold given, CompletableFuture<@Nullable Object> result)
            throws Exception {
        AsyncHold work = new AsyncHold(call, given);
        Object own;
        try {
            own = work.begin(holds);
        } catch (Exception | Error e) {
            work.close();
            AwaitedRelease.release(given);
            throw e;
        }
        // A future that has already ended was covered by the check at the end of the method.
        boolean checked = own == null || (own instanceof Future<?> future && isDone(future));
        var _ = endOf(own).whenComplete((value, thrown) -> {
            Throwable cause = thrown == null ? null : Causes.unwrap(thrown);
            Throwable failure = checked ? cause : work.lossOr(cause);
            var unusedRelease = work.release().thenRun(() -> {
                if (failure == null) {
                    result.complete(value);
                } else {
                    result.completeExceptionally(failure);
                }
            });
        });
        return own;
    }

    /** The future of {@link CompletableFuture#minimalCompletionStage} rejects this question. */
    private static boolean isDone(Future<?> future) {
        return future instanceof CompletableFuture<?> stage
                ? stage.toCompletableFuture().isDone()
                : future.isDone();
    }

    /** A plain {@link Future} has no callbacks. Only {@code @Async} methods return one, and their thread waits anyway. */
    private static CompletionStage<?> endOf(@Nullable Object own) {
        if (own instanceof CompletionStage<?> stage) {
            return stage;
        }
        boolean interrupted = false;
        try {
            while (true) {
                try {
                    return CompletableFuture.completedFuture(own instanceof Future<?> future ? future.get() : null);
                } catch (InterruptedException e) { // the caller has cancelled, but the work continues
                    interrupted = true;
                } catch (ExecutionException e) {
                    return CompletableFuture.failedFuture(Objects.requireNonNullElse(e.getCause(), e));
                } catch (RuntimeException e) {
                    return CompletableFuture.failedFuture(e);
                }
            }
        } finally {
            if (interrupted) {
                Thread.currentThread().interrupt();
            }
        }
    }
}
