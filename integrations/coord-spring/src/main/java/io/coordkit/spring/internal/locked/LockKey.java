package io.coordkit.spring.internal.locked;

import io.coordkit.internal.logging.LogText;
import io.coordkit.lock.Hold;
import io.coordkit.lock.LockClient;
import io.coordkit.lock.Mutex;
import io.coordkit.spring.Locked;
import io.coordkit.spring.Locked.Mode;
import org.jspecify.annotations.Nullable;

/** One lock that a call of a {@link Locked} method needs: a mutex, or one side of a read-write lock. */
record LockKey(String name, Mode mode) {

    /** Finds the holds of the locked methods that enclose a call. */
    @FunctionalInterface
    interface Enclosing {
        @Nullable
        Hold find(LockKey key);
    }

    Mutex in(LockClient locks) {
        return switch (mode) {
            case MUTEX -> locks.mutex(name);
            case READ -> locks.readWrite(name).read();
            case WRITE -> locks.readWrite(name).write();
        };
    }

    /**
     * Returns the hold that the call can re-enter, or null if it must request the lock. A writer may also read.
     *
     * @throws IllegalMonitorStateException if a reader wants to write
     */
    @Nullable
    Hold coveredBy(Enclosing enclosing) {
        Hold own = enclosing.find(this);
        if (own != null || mode == Mode.MUTEX) {
            return own;
        }
        if (mode == Mode.READ) {
            return enclosing.find(new LockKey(name, Mode.WRITE));
        }
        if (enclosing.find(new LockKey(name, Mode.READ)) != null) {
            throw new IllegalMonitorStateException(
                    "Lock '" + LogText.escape(LogText.excerpt(name)) + "': the caller has the read lock,"
                            + " so a method with mode = WRITE would wait for its own caller. Take the write lock first: put"
                            + " @Locked with mode = WRITE on the outer method, or on the one that begins the transaction");
        }
        return null;
    }
}
