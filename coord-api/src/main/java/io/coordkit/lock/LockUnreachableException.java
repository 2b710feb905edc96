package io.coordkit.lock;

import io.coordkit.ConfigurationException;
import org.jspecify.annotations.Nullable;

/**
 * Thrown if the lock store did not answer, or could not carry out the request. So it is unknown whether the lock is
 * busy. The caller does not hold the lock. If a setting is the reason, for example a TTL that the store does not
 * support, a retry does not help. In this case, the cause is a {@link ConfigurationException}, and the {@link #kind} is
 * {@link Kind#NOT_CONFIGURED}.
 */
public final class LockUnreachableException extends LockException {
    private static final long serialVersionUID = 1L;

    /** Creates the exception. Its text is the lock's name, followed by the given message. */
    public LockUnreachableException(String lockName, String message, @Nullable Throwable cause) {
        super(lockName, message, cause);
    }

    /** {@link Kind#UNREACHABLE}, or {@link Kind#NOT_CONFIGURED} if the store can never grant the lock. */
    @Override
    public Kind kind() {
        return getCause() instanceof ConfigurationException ? Kind.NOT_CONFIGURED : Kind.UNREACHABLE;
    }
}
