package io.coordkit.redis.internal;

import io.coordkit.BackendUnreachableException;
import io.coordkit.internal.LogText;
import java.util.concurrent.TimeoutException;

/** Finds the reason for a failed call to Redis and returns it in one short line. */
public final class RedisFailure {
    /**
     * The reason if Redis does not answer in time. This also happens if the server expects TLS and the client does not
     * use it.
     */
    public static final String SILENCE = "no answer in time";

    private RedisFailure() {}

    /** Whether Redis refused the user or the password. Then every further call fails until the login is corrected. */
    public static boolean isRefusedLogin(String reason) {
        return reason.startsWith("WRONGPASS") || reason.startsWith("NOAUTH") || reason.contains("AUTH <password>");
    }

    /**
     * Returns the message of a failed {@link RedisConnection} call. For other failures, returns the message of the
     * innermost cause, or {@link #SILENCE} for a timeout.
     */
    public static String reason(Throwable failure) {
        Throwable root = failure;
        while (!(root instanceof BackendUnreachableException) && root.getCause() != null) {
            root = root.getCause();
        }
        if (root instanceof TimeoutException) {
            return SILENCE;
        }
        return root.getMessage() == null ? root.getClass().getSimpleName() : LogText.brief(root.getMessage());
    }
}
