package io.coordkit.txn.core.internal.participant;

import io.coordkit.internal.admission.CallLimit;
import io.coordkit.internal.budget.BudgetPermit;
import io.coordkit.internal.budget.Nesting;
import io.coordkit.internal.logging.LogContext;
import java.time.Duration;
import java.util.function.Supplier;

/**
 * What travels with a call to a participant, from thread to thread. The thread carries it through the application's
 * wrappers of an endpoint. Thread-safe.
 *
 * @param trace the transaction or saga, and its trace
 * @param nesting the step that waits for the call
 * @param limit how long the caller waits; zero leaves each endpoint its own {@link CallLimit}
 */
public record CallContext(LogContext trace, Nesting nesting, Duration limit) {
    /** Returns the context of this thread. It has no limit, because a limit is for one call and not for nested ones. */
    public static CallContext here(String gid) {
        return here(LogContext.here(gid));
    }

    /** As {@link #here(String)}, for a trace that was read earlier. */
    public static CallContext here(LogContext trace) {
        BudgetPermit.nests();
        return new CallContext(trace, Nesting.current(), Duration.ZERO);
    }

    public CallContext withLimit(Duration newLimit) {
        return new CallContext(trace, nesting, newLimit);
    }

    /** Runs the work on this thread, which gets its own context back afterwards. */
    public <T> T call(Supplier<T> work) {
        return trace.call(() -> CallLimit.announce(limit, () -> nesting.call(work)));
    }
}
