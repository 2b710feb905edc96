package io.coordkit.testkit.internal;

import org.jspecify.annotations.Nullable;

/** Thrown if a server has not reached an expected state in time. */
public final class ServerTimeoutException extends IllegalStateException {
    private static final long serialVersionUID = 1L;

    public ServerTimeoutException(String message, @Nullable Throwable cause) {
        super(message, cause);
    }
}
