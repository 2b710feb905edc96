package io.coordkit.txn.internal;

import java.util.function.Supplier;

/**
 * Tells a participant that a call comes from another process, also through the application's wrappers of its endpoint.
 * While the application stops, such tries are refused, and its own ones still work. Thread-safe.
 */
public final class ServedCalls {
    private static final ThreadLocal<Boolean> IS_SERVING = ThreadLocal.withInitial(() -> false);

    private ServedCalls() {}

    /** Passes a call that a server has received to its endpoint. */
    public static <T> T serve(Supplier<T> call) {
        boolean before = isServing();
        IS_SERVING.set(true);
        try {
            return call.get();
        } finally {
            IS_SERVING.set(before);
        }
    }

    /** Whether this thread is inside {@link #serve}. */
    public static boolean isServing() {
        return IS_SERVING.get();
    }
}
