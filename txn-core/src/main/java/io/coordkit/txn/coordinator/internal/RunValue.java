package io.coordkit.txn.coordinator.internal;

import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;

/**
 * What the body of a run has produced. If another run has committed the gid, this is compared with that commit.
 *
 * @param ofBody what the body has returned in this run; null if it has failed
 * @param text what is stored with a commit by this run, see {@link ValueText}; empty if the body has failed
 * @param stored the function of {@code runOrLoad}, which loads the value of another run's commit
 */
public record RunValue<T>(
        T ofBody,
        String text,
        @Nullable Throwable failure,
        @Nullable Callable<T> stored,
        RunRequests requests) {
    /**
     * For a run whose body has returned.
     *
     * @param hasWork whether local work gets the value, and so may still change it
     */
    public static <T> RunValue<T> returned(
            T value, boolean hasWork, @Nullable Callable<T> stored, RunRequests requests) {
        return new RunValue<>(value, ValueText.of(value, hasWork), null, stored, requests);
    }

    /** For a run whose body has failed. */
    @SuppressWarnings("NullAway") // see Outcome.Committed
    public static <T> RunValue<T> failed(Throwable failure, @Nullable Callable<T> stored, RunRequests requests) {
        return new RunValue<>(null, "", failure, stored, requests);
    }
}
