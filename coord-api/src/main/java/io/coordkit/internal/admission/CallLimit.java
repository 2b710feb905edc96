package io.coordkit.internal.admission;

import io.coordkit.internal.WorkGate;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * The timeout of an endpoint. Coordinators, sagas and outboxes announce how long they wait for a call, so that an
 * endpoint's default does not end it earlier. The thread carries that time, also through the application's wrappers of
 * the endpoint. Immutable.
 *
 * @param followsCaller whether a caller that waits longer extends the limit
 */
public record CallLimit(Duration own, boolean followsCaller) {
    private static final ThreadLocal<@Nullable Duration> OF_CALLER = new ThreadLocal<>();

    /** A limit that the user has given to the endpoint itself. */
    public static CallLimit exactly(Duration limit) {
        return new CallLimit(limit, false);
    }

    public static CallLimit atLeast(Duration limit) {
        return new CallLimit(limit, true);
    }

    /** Makes a call whose caller waits for that time. */
    public static <T, E extends Exception> T announce(Duration wait, WorkGate.Work<T, E> call) throws E {
        Duration before = OF_CALLER.get();
        OF_CALLER.set(wait);
        try {
            return call.run();
        } finally {
            OF_CALLER.set(before);
        }
    }

    /** Returns the limit for the call that this thread begins. */
    public Duration ofThisCall() {
        Duration wait = followsCaller ? OF_CALLER.get() : null;
        return wait != null && wait.compareTo(own) > 0 ? wait : own;
    }
}
