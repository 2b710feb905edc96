package io.coordkit.redis.lettuce;

import io.coordkit.BackendUnreachableException;
import io.coordkit.internal.concurrent.SharedTimer;
import io.coordkit.internal.logging.Causes;
import io.coordkit.internal.logging.LogText;
import io.coordkit.redis.internal.RedisFailure;
import io.lettuce.core.RedisCommandExecutionException;
import io.lettuce.core.RedisCommandTimeoutException;
import io.lettuce.core.RedisException;
import java.time.Duration;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;

/** Finds the reasons for failed calls. */
final class LettuceFailure {
    private LettuceFailure() {}

    /** Returns the reason for a failure in one short line. */
    static String reason(Throwable failure) {
        Throwable root = failure;
        for (Throwable deeper = causeOf(root); deeper != null; deeper = causeOf(root)) {
            root = deeper;
        }
        if (root instanceof RedisCommandTimeoutException || root instanceof TimeoutException) {
            return RedisFailure.SILENCE;
        }
        if (root instanceof CancellationException) {
            return "the connection was closed before the answer";
        }
        return LogText.brief(root.getMessage() == null ? root.getClass().getSimpleName() : root.getMessage());
    }

    /**
     * Whether a failure to connect may stand for a rejected login. Lettuce closes the channel after a refusal. If one
     * of its threads is delayed at that moment, it reports only the closed channel. It has no exception type for this.
     */
    static boolean mayHideRefusedLogin(Throwable failure) {
        String reason = reason(failure);
        return reason.contains("Connection closed prematurely")
                || reason.contains("RedisHandshakeHandler not registered");
    }

    /** If no node of a cluster could be asked, Lettuce adds the failure of each node as a suppressed exception. */
    private static @Nullable Throwable causeOf(Throwable failure) {
        Throwable[] suppressed = failure.getSuppressed();
        return failure.getCause() == null && suppressed.length > 0 ? suppressed[0] : failure.getCause();
    }

    /** Whether a command remains without an answer for the given time. An error from the server is an answer. */
    static CompletableFuture<Boolean> isSilent(CompletionStage<?> command, Duration limit) {
        CompletableFuture<Boolean> silent =
                command.toCompletableFuture().handle((answer, failure) -> failure != null && !isFromServer(failure));
        return SharedTimer.completeAfter(limit, true, silent);
    }

    private static boolean isFromServer(Throwable failure) {
        return Causes.unwrap(failure) instanceof RedisCommandExecutionException;
    }

    /** Converts a failure to the exception with which calls of a connection fail. */
    static BackendUnreachableException converted(Throwable failure) {
        Throwable cause = Causes.unwrap(failure);
        String reason = reason(failure);
        // Lettuce cancels the calls of a connection that is closed. A fence passes this cause on to its caller.
        return new BackendUnreachableException(
                reason, cause instanceof CancellationException ? new RedisException(reason, cause) : cause);
    }
}
