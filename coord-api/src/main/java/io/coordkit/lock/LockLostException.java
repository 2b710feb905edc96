package io.coordkit.lock;

import org.jspecify.annotations.Nullable;

/**
 * Thrown if a lock was lost before it was released. Its holder must stop, because another client may hold the lock now.
 */
public final class LockLostException extends LockException {
    private static final long serialVersionUID = 1L;

    /** Creates the exception. Its text is the lock's name, followed by the given message. */
    public LockLostException(String lockName, String message, @Nullable Throwable cause) {
        super(lockName, message, cause);
    }

    /** {@link Kind#LOST}. */
    @Override
    public Kind kind() {
        return Kind.LOST;
    }
}
