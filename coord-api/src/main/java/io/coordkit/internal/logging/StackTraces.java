package io.coordkit.internal.logging;

import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Gives a repeated failure its stack trace only once a minute, so that an outage does not fill the application's log.
 * Two failures are the same if their root causes have the same class and the same place in the code. Thread-safe.
 */
public final class StackTraces {

    private final Throttle.PerKey shown;

    public StackTraces() {
        this(System::nanoTime);
    }

    /** @param ticker returns monotonic nanoseconds */
    public StackTraces(LongSupplier ticker) {
        this.shown = new Throttle.PerKey(ticker);
    }

    /**
     * Returns the last argument for a logger: the failure without secrets, or null if it was shown in the last minute.
     * So the line itself must name the cause.
     */
    public @Nullable Throwable ifDue(Throwable failure) {
        return ifDue("", failure);
    }

    /** As {@link #ifDue(Throwable)}, but each source, such as a participant, has its own minute. */
    public @Nullable Throwable ifDue(String source, Throwable failure) {
        return shown.tryPass(source + ' ' + origin(failure)) ? SecretMasking.hide(LogText.printable(failure)) : null;
    }

    private static String origin(Throwable failure) {
        Throwable root = Causes.root(failure);
        StackTraceElement[] frames = root.getStackTrace();
        return root.getClass().getName() + (frames.length == 0 ? "" : " " + frames[0]);
    }
}
