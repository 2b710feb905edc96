package io.coordkit.lock;

import io.coordkit.CoordException;
import io.coordkit.lock.internal.engine.LockArguments;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** A failure that concerns one lock, which {@link #lockName} names. */
public abstract sealed class LockException extends CoordException
        permits LockTimeoutException, LockLostException, LockUnreachableException {
    private static final long serialVersionUID = 1L;

    private final String lockName;
    private final String detail;

    LockException(String lockName, String message, @Nullable Throwable cause) {
        super("Lock '" + printable(lockName) + "': " + message, cause);
        this.lockName = lockName;
        this.detail = message;
    }

    /** A multi-lock passes the list of its names, and the message shows each of them. */
    private static String printable(String names) {
        return Stream.of(names.split(", ", -1)).map(LockArguments::printable).collect(Collectors.joining(", "));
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
