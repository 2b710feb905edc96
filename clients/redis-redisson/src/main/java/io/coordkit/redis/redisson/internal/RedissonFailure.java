package io.coordkit.redis.redisson.internal;

import io.coordkit.BackendUnreachableException;
import io.coordkit.internal.logging.Causes;
import io.coordkit.internal.logging.LogText;
import io.coordkit.redis.internal.RedisFailure;
import java.util.concurrent.TimeoutException;
import java.util.regex.Pattern;
import org.redisson.client.RedisTimeoutException;

/** Shortens the messages of Redisson's exceptions, which contain the whole command. */
final class RedissonFailure {
    private static final Pattern DETAILS = Pattern.compile("\\.* channel: \\[.*", Pattern.DOTALL);

    private RedissonFailure() {}

    /** Returns the reason for a failure in one short line. */
    static String reason(Throwable failure) {
        if (isTimeout(failure)) {
            return RedisFailure.SILENCE;
        }
        Throwable root = Causes.root(failure);
        String message = root.getMessage() == null ? root.getClass().getSimpleName() : root.getMessage();
        return LogText.brief(DETAILS.matcher(message).replaceFirst(""));
    }

    /** Whether the server has not answered in time. */
    static boolean isTimeout(Throwable failure) {
        Throwable root = Causes.root(failure);
        return root instanceof RedisTimeoutException || root instanceof TimeoutException;
    }

    /** Converts a failure to the exception with which calls of a connection fail. */
    static BackendUnreachableException converted(Throwable failure) {
        Throwable cause = Causes.unwrap(failure);
        return new BackendUnreachableException(reason(failure), cause);
    }
}
