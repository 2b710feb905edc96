package io.coordkit.redis.internal;

import io.coordkit.BackendUnreachableException;
import io.coordkit.internal.logging.Causes;
import io.coordkit.internal.logging.LogText;
import java.util.concurrent.TimeoutException;
import java.util.regex.Pattern;

/** Finds the reason for a failed call to Redis and returns it in one short line. */
public final class RedisFailure {
    /**
     * The reason if Redis does not answer in time. This also happens if the server expects TLS and the client does not
     * use it.
     */
    public static final String SILENCE = "no answer in time";

    /** Redis 6.2 puts the position in the script before the error. */
    private static final Pattern REFUSED_WRITE =
            Pattern.compile("^(?:READONLY|MASTERDOWN|LOADING) |^ERR Error running script .*-READONLY ");

    private static final Pattern REFUSED_KEY = Pattern.compile("NOPERM .* to access .*key");

    private RedisFailure() {}

    /** Whether Redis rejected the user or the password. Then every further call fails until the login is corrected. */
    public static boolean isRefusedLogin(String reason) {
        return reason.startsWith("WRONGPASS") || reason.startsWith("NOAUTH") || reason.contains("AUTH <password>");
    }

    /** Whether Redis has answered that it does not run a command, or not for this user. */
    public static boolean isRefusedCommand(String reason) {
        return reason.startsWith("NOPERM ") || reason.startsWith("ERR ");
    }

    /** Whether the user may not use one of a call's keys. It may be limited to the keys of its own locks. */
    public static boolean isRefusedKey(String reason) {
        return REFUSED_KEY.matcher(reason).lookingAt();
    }

    /** Whether Redis does not know the script that a call has named by its digest. */
    public static boolean isUnknownScript(Throwable failure) {
        return reason(failure).startsWith("NOSCRIPT");
    }

    /**
     * Whether a replica has refused to write. This happens after a failover, on connections to the old primary.
     * Until that server has caught up, it may answer {@code MASTERDOWN} or {@code LOADING} instead of {@code READONLY}.
     * The script has then changed nothing, so it can be retried.
     */
    public static boolean isFromReplica(Throwable failure) {
        return Causes.chain(failure)
                .anyMatch(cause -> REFUSED_WRITE
                        .matcher(String.valueOf(cause.getMessage()))
                        .find());
    }

    /**
     * Returns the message of a failed {@link RedisConnection} call. For other failures, returns the message of the
     * innermost cause, or {@link #SILENCE} for a timeout.
     */
    public static String reason(Throwable failure) {
        Throwable root = Causes.chain(failure)
                .filter(BackendUnreachableException.class::isInstance)
                .findFirst()
                .orElseGet(() -> Causes.root(failure));
        if (root instanceof TimeoutException) {
            return SILENCE;
        }
        return root.getMessage() == null ? root.getClass().getSimpleName() : LogText.brief(root.getMessage());
    }
}
