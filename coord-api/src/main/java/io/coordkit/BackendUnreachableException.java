package io.coordkit;

import org.jspecify.annotations.Nullable;

/**
 * A store, such as Redis or a database, did not answer or refused the connection. The caller received no result, but
 * the store may have carried out the call. {@link #kind} tells whether the call can safely be retried.
 */
public final class BackendUnreachableException extends CoordException {
    private static final long serialVersionUID = 1L;

    /**
     * Creates an exception for a call that can safely be retried. The message should name the store's address and the
     * call.
     */
    public BackendUnreachableException(String message, @Nullable Throwable cause) {
        this(Kind.UNREACHABLE, message, cause);
    }

    private BackendUnreachableException(Kind kind, String message, @Nullable Throwable cause) {
        super(kind, message, cause);
    }

    /**
     * Creates an exception of the kind {@link Kind#OUTCOME_UNKNOWN}, for a call that may have changed the store. The
     * caller must find out the outcome before it retries such a call.
     */
    public static BackendUnreachableException outcomeUnknown(String message, @Nullable Throwable cause) {
        return new BackendUnreachableException(Kind.OUTCOME_UNKNOWN, message, cause);
    }
}
