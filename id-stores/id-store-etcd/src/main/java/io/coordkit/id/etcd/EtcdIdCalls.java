package io.coordkit.id.etcd;

import io.coordkit.BackendUnreachableException;
import io.coordkit.etcd.internal.EtcdCalls;
import io.coordkit.etcd.internal.EtcdFailures;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;

/**
 * Sends calls to etcd and waits for the answers. If no answer comes, the same call is sent again, until three of them
 * are on their way. The client library sends each call to the next member of the cluster. So a member that hangs delays
 * a call, but does not make it fail. The first answer counts. Only calls that are safe to retry may be sent. Immutable.
 *
 * @param pause the time without an answer after which a call is sent again
 * @param limit the maximum wait for an answer
 */
record EtcdIdCalls(Duration pause, Duration limit) {
    private static final int MAX_IN_FLIGHT = 3;
    /** How often a call is sent again after a member has failed it, for example because that member stops. */
    private static final int RETRIES = 2;

    /**
     * Returns the answer to a call. If the call fails, {@link EtcdFailures#explain} gives the exception.
     *
     * @param what the name of the call in messages
     */
    <T> T await(String what, Supplier<CompletableFuture<T>> call) {
        CompletableFuture<T> answer = new CompletableFuture<>();
        Semaphore attempts = new Semaphore(MAX_IN_FLIGHT);
        long end = System.nanoTime() + limit.toNanos();
        while (true) {
            if (attempts.tryAcquire()) {
                send(call, answer, attempts, RETRIES);
            }
            try {
                return answer.get(Math.min(pause.toNanos(), end - System.nanoTime()), TimeUnit.NANOSECONDS);
            } catch (TimeoutException e) {
                if (System.nanoTime() - end >= 0) {
                    throw EtcdFailures.explain(what, e, limit);
                }
            } catch (ExecutionException e) {
                throw EtcdFailures.explain(what, e.getCause() == null ? e : e.getCause(), limit);
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                throw new BackendUnreachableException("interrupted during a " + what + " at etcd", e);
            }
        }
    }

    private static <T> void send(
            Supplier<CompletableFuture<T>> call, CompletableFuture<T> answer, Semaphore attempts, int retries) {
        var _ = EtcdCalls.send(call).whenComplete((result, failure) -> {
            if (failure == null) {
                answer.complete(result);
            } else if (EtcdFailures.isPastDeadline(failure)) {
                attempts.release();
            } else if (retries > 0 && !answer.isDone() && EtcdFailures.mayBeBetterElsewhere(failure)) {
                send(call, answer, attempts, retries - 1);
            } else {
                answer.completeExceptionally(failure);
            }
        });
    }
}
