package io.coordkit.lock;

import io.coordkit.CoordException;
import io.coordkit.lock.internal.engine.LockArguments;
import org.jspecify.annotations.Nullable;

/** A failure that concerns one lock, which {@link #lockName} names. */
public abstract sealed class LockException extends CoordException
        permits LockTimeoutException, LockLostException, LockUnreachableException {
    private static final long serialVersionUID = 1L;

    private final String lockName;
    private final String detail;

    LockException(String lockName, String message, @Nullable Throwable cause) {
        super("Lock '" + LockArguments.printable(lockName) + "': " + message, cause);
        this.lockName = lockName;
        this.detail = message;
    }

    /** Returns the message without the lock's name. */
    final String detail() {
        return detail;
    }

    /** Returns the name of the lock. */
    public final String lockName() {
        return lockName;
    }
}
