package io.coordkit.lock.sql;

import io.coordkit.BackendUnreachableException;
import io.coordkit.internal.CallTimeouts;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.BooleanSupplier;
import java.util.function.Function;

/** Runs calls to the database on threads of their own, which end when they are idle. Thread-safe. */
final class Calls implements AutoCloseable {
    private static final Duration IDLE = Duration.ofSeconds(10);

    private final String place;
    private final ThreadPoolExecutor threads;
    private final CallTimeouts timeouts = new CallTimeouts(Connections.ANSWER_TIMEOUT);

    /**
     * @param count how many calls run at the same time
     * @param place the name of the database, as the beginning of messages
     */
    Calls(int count, String place) {
        this.place = place;
        this.threads = new ThreadPoolExecutor(
                count, count, IDLE.toMillis(), TimeUnit.MILLISECONDS, new LinkedBlockingQueue<>(), task -> {
                    Thread thread = new Thread(task, "coordkit-lock-sql");
                    thread.setDaemon(true);
                    return thread;
                });
        threads.allowCoreThreadTimeOut(true);
    }

    /**
     * Runs a call. If the call has not begun when the time for an answer is over, it never runs.
     *
     * @param call gets a function that returns whether the time for an answer is over
     */
    <T> CompletionStage<T> call(Function<BooleanSupplier, T> call) {
        CompletableFuture<T> answer = new CompletableFuture<>();
        try {
            threads.execute(() -> {
                if (!answer.isDone()) {
                    complete(answer, call);
                }
            });
        } catch (RejectedExecutionException e) {
            answer.completeExceptionally(new BackendUnreachableException(place + " is closed", e));
        }
        return timeouts.limit(answer)
                .exceptionallyCompose(failure ->
                        CompletableFuture.failedFuture(failure instanceof TimeoutException ? noAnswer() : failure));
    }

    private BackendUnreachableException noAnswer() {
        return new BackendUnreachableException(
                place + " did not answer within " + Connections.ANSWER_TIMEOUT
                        + ", or its connection pool had no free connection",
                null);
    }

    private static <T> void complete(CompletableFuture<T> answer, Function<BooleanSupplier, T> call) {
        try {
            answer.complete(call.apply(answer::isDone));
        } catch (RuntimeException | Error e) {
            answer.completeExceptionally(e);
        }
    }

    /**
     * Running and queued calls end normally. No thread is interrupted, because that would close an H2 database.
     */
    @Override
    public void close() {
        threads.shutdown();
    }
}
