package io.coordkit.testkit;

import java.util.Locale;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Thrown by a test if an expected event has not happened in time, such as the renewal of a lock. For a wrong result,
 * such as a second holder, a test throws another error. Both fail the test, but only this one can be caused by a pause
 * of the test machine.
 */
public final class TooLate extends AssertionError {
    private static final long serialVersionUID = 1L;

    /** @param what the expected event */
    public TooLate(String what, @Nullable Throwable cause) {
        super(what, cause);
    }

    /**
     * Throws an exception if the deadline has passed. Otherwise does nothing.
     *
     * @param deadline the deadline, by {@link System#nanoTime()}
     * @param what the expected event, with {@code %s} for each argument
     * @throws TooLate if the deadline has passed
     */
    public static void check(long deadline, String what, Object... arguments) {
        if (System.nanoTime() - deadline > 0) {
            throw new TooLate(
                    "Not in time: " + (arguments.length == 0 ? what : String.format(Locale.ROOT, what, arguments)),
                    null);
        }
    }

    /** Does the same as {@link #check(long, String, Object...)}, but only asks for the expected event when it is late. */
    public static void check(long deadline, Supplier<String> what) {
        if (System.nanoTime() - deadline > 0) {
            throw new TooLate("Not in time: " + what.get(), null);
        }
    }
}
