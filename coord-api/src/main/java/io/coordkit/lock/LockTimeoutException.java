package io.coordkit.lock;

import org.jspecify.annotations.Nullable;

/** Thrown if acquiring a lock times out, because the lock stayed busy for the whole wait. */
public final class LockTimeoutException extends LockException {
    private static final long serialVersionUID = 1L;

    /** Creates the exception. Its text is the lock's name, followed by the given message. */
    public LockTimeoutException(String lockName, String message, @Nullable Throwable cause) {
        super(lockName, message, cause);
    }

    /** {@link Kind#REFUSED}. */
    @Override
    public Kind kind() {
        return Kind.REFUSED;
    }
}
