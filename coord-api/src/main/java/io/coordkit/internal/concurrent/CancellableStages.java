package io.coordkit.internal.concurrent;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;

/** Derives stages that pass a cancellation on to their source. */
public final class CancellableStages {
    private CancellableStages() {}

    /** The same as {@code thenApply}, but cancelling the result also cancels {@code source}. */
    public static <T, U> CompletableFuture<U> map(CompletionStage<T> source, Function<? super T, ? extends U> mapper) {
        CompletableFuture<T> cancellable = source.toCompletableFuture();
        return passingOn(cancellable.thenApply(mapper), cancellable);
    }

    /** Returns {@code derived}, whose cancellation now also cancels {@code source}. */
    public static <U> CompletableFuture<U> passingOn(CompletableFuture<U> derived, CompletableFuture<?> source) {
        var _ = derived.whenComplete((value, failure) -> {
            if (derived.isCancelled()) {
                source.cancel(false);
            }
        });
        return derived;
    }
}
