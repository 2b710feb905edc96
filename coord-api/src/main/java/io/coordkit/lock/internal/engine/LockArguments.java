package io.coordkit.lock.internal.engine;

import io.coordkit.internal.logging.LogText;
import java.nio.CharBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;

/** Checks the names and TTLs of locks, and how long callers want to wait for them. */
public final class LockArguments {
    private static final int MAX_BYTES = 1024;
    static final Duration MAX_WAIT = Duration.ofDays(366);

    private LockArguments() {}

    public static String check(String name) {
        int bytes;
        try {
            bytes = StandardCharsets.UTF_8
                    .newEncoder()
                    .encode(CharBuffer.wrap(name))
                    .remaining();
        } catch (CharacterCodingException e) {
            throw new IllegalArgumentException(
                    "lock name has an unpaired surrogate: '" + LogText.excerpt(name) + "'", e);
        }
        if (bytes == 0 || bytes > MAX_BYTES) {
            throw new IllegalArgumentException("lock name must have 1 to " + MAX_BYTES + " bytes of UTF-8, '"
                    + LogText.excerpt(name) + "' has " + bytes);
        }
        return name;
    }

    /** Returns the name for a log line. Control characters, such as line ends, are escaped. */
    public static String printable(String name) {
        return LogText.escape(name);
    }

    public static Duration checkWait(Duration wait) {
        if (wait.isZero() || wait.isNegative() || wait.compareTo(MAX_WAIT) > 0) {
            throw new IllegalArgumentException("wait must be longer than zero and at most 366 days, was " + wait);
        }
        return wait;
    }
}
