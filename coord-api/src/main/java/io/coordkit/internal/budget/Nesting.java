package io.coordkit.internal.budget;

import java.util.function.Supplier;

/**
 * The step or delivery on whose behalf a call is made. That work may keep its permit in a {@link ConnectionBudget} while
 * it waits for the call. Code that passes a call to another thread takes this object along. Thread-safe.
 */
public final class Nesting {
    /** Each depth has threads of its own, and confirms that begin transactions could form a chain without end. */
    private static final int DEEPEST = 4;

    private static final Nesting NONE = new Nesting(0);

    /** Is null outside of a call, so that threads of the application keep no class of Coordkit. */
    private static final ThreadLocal<Nesting> CURRENT = new ThreadLocal<>();

    private volatile int depth;

    Nesting(int depth) {
        this.depth = Math.min(DEEPEST, depth);
    }

    /** Returns the work for which this thread makes its calls. */
    public static Nesting current() {
        Nesting current = CURRENT.get();
        return current == null ? NONE : current;
    }

    /** How many steps or deliveries may be waiting for the call; 0 once the innermost one has ended. */
    public int depth() {
        return depth;
    }

    /** Makes calls for this work on the current thread. */
    public <T> T call(Supplier<T> calls) {
        Nesting before = CURRENT.get();
        CURRENT.set(this);
        try {
            return calls.get();
        } finally {
            CURRENT.set(before);
        }
    }

    void end() {
        depth = 0;
    }
}
