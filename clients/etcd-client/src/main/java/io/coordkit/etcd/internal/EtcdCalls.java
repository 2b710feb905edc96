package io.coordkit.etcd.internal;

import io.coordkit.internal.concurrent.SharedTimer;
import io.coordkit.internal.logging.Causes;
import io.etcd.jetcd.common.exception.EtcdException;
import io.grpc.Status;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Supplier;

/**
 * Sends calls to a member of etcd that serves them. A member that joins a cluster is first a learner, which accepts
 * connections, but rejects calls. The client library gives each call to the next member in turn, learners included.
 */
public final class EtcdCalls {
    /** Other threads take turns too, so a call can meet the learner several times in a row. */
    private static final int ATTEMPTS = 16;
    /** The pauses grow, because the connections to the other members may not be open yet. */
    private static final Duration PAUSE_STEP = Duration.ofMillis(2);

    private EtcdCalls() {}

    /**
     * Makes a call, and makes it again if a learner rejects it. Such a call has had no effect, so it need not be
     * idempotent. If the client library throws an exception, the returned future fails with it.
     */
    public static <T> CompletableFuture<T> send(Supplier<CompletableFuture<T>> call) {
        return send(call, 1);
    }

    private static <T> CompletableFuture<T> send(Supplier<CompletableFuture<T>> call, int attempt) {
        try {
            return call.get().exceptionallyCompose(failure -> {
                Optional<Duration> pause = pauseAfter(failure, attempt);
                if (pause.isEmpty()) {
                    return CompletableFuture.failedFuture(isFromLearner(failure) ? onlyLearners() : failure);
                }
                return SharedTimer.completeAfter(pause.get(), true, new CompletableFuture<>())
                        .thenCompose(over -> send(call, attempt + 1));
            });
        } catch (EtcdException | RejectedExecutionException | IllegalStateException | LinkageError e) {
            return CompletableFuture.failedFuture(e);
        }
    }

    /**
     * Returns the pause before the next attempt of a call or watch that a learner has rejected. Empty after any other
     * failure, and after the last attempt.
     *
     * @param attempt the number of the failed attempt, from 1
     */
    public static Optional<Duration> pauseAfter(Throwable failure, int attempt) {
        return attempt < ATTEMPTS && isFromLearner(failure)
                ? Optional.of(PAUSE_STEP.multipliedBy(attempt - 1))
                : Optional.empty();
    }

    /** The status code does not tell: it is UNAVAILABLE up to etcd 3.5, and FAILED_PRECONDITION from 3.6. */
    private static boolean isFromLearner(Throwable failure) {
        return Causes.chain(failure)
                .anyMatch(cause -> String.valueOf(cause.getMessage()).contains("rpc not supported for learner"));
    }

    /** Has no cause, so that an enclosing {@link #send} does not begin the attempts again. */
    private static RuntimeException onlyLearners() {
        return Status.UNAVAILABLE
                .withDescription("only a learner was reached, which serves no calls. List the voting members of the"
                        + " cluster in the URI, and check that they run")
                .asRuntimeException();
    }
}
