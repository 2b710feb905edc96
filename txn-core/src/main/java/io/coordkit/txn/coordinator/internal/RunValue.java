package io.coordkit.txn.coordinator.internal;

import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;

/**
 * Where the value of a run comes from if its transaction is committed.
 *
 * @param ofBody what the body has returned in this run
 * @param stored loads the value if another run may have made the commit; null to return {@code ofBody} then too
 */
public record RunValue<T>(T ofBody, @Nullable Callable<T> stored) {
    /** For a run whose body has failed. */
    @SuppressWarnings("NullAway") // see Outcome.Committed
    public static <T> RunValue<T> withoutBody(@Nullable Callable<T> stored) {
        return new RunValue<>(null, stored);
    }
}
