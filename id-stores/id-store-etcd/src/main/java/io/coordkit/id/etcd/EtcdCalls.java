package io.coordkit.id.etcd;

import io.coordkit.BackendUnreachableException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;

/**
 * Sends calls to etcd and waits for the answers. If no answer comes, the same call is sent again, up to three times in
 * total. The client library sends each call to the next member of the cluster. So a member that hangs delays a call,
 * but does not make it fail. The first answer counts. Only calls that are safe to repeat may be sent. Immutable.
 *
 * @param pause the time without an answer after which a call is sent again
 * @param limit the maximum wait for an answer
 */
record EtcdCalls(Duration pause, Duration limit) {
    private static final int ATTEMPTS = 3;

    /**
     * Returns the answer to a call.
     *
     * @param what the name of the call in messages
     * @throws LeaseGone if the call needs a lease that does not exist
     * @throws BackendUnreachableException if etcd does not answer or reports another error
     */
    <T> T await(String what, Supplier<CompletableFuture<T>> call) {
        CompletableFuture<T> answer = new CompletableFuture<>();
        long end = System.nanoTime() + limit.toNanos();
        for (int attempt = 1; ; attempt++) {
            send(call, answer);
            try {
                return answer.get(attempt < ATTEMPTS ? pause.toNanos() : end - System.nanoTime(), TimeUnit.NANOSECONDS);
            } catch (TimeoutException e) {
                if (attempt == ATTEMPTS) {
                    throw new BackendUnreachableException("etcd did not answer a " + what + " within " + limit, e);
                }
            } catch (ExecutionException e) {
                if (String.valueOf(e.getCause()).contains("lease not found")) {
                    throw new LeaseGone(e);
                }
                throw new BackendUnreachableException(
                        "etcd did not answer a " + what + ": " + e.getCause(), e.getCause());
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                throw new BackendUnreachableException("interrupted during a " + what + " at etcd", e);
            }
        }
    }

    private static <T> void send(Supplier<CompletableFuture<T>> call, CompletableFuture<T> answer) {
        var unused = call.get().whenComplete((result, failure) -> {
            if (failure == null) {
                answer.complete(result);
            } else {
                answer.completeExceptionally(failure);
            }
        });
    }

    /** Thrown if the owner's lease has expired in etcd. */
    static final class LeaseGone extends RuntimeException {
        private static final long serialVersionUID = 1L;

        LeaseGone(Throwable cause) {
            super("the lease does not exist in etcd any more", cause);
        }
    }
}
