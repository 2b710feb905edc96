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
        CompletableFuture<U> mapped = cancellable.thenApply(mapper);
        var _ = mapped.whenComplete((value, failure) -> {
            if (mapped.isCancelled()) {
                cancellable.cancel(false);
            }
        });
        return mapped;
    }
}
