package io.coordkit.internal.logging;

import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletionException;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Walks the causes of an exception. Every walk ends, even if the causes form a cycle. Stateless. */
public final class Causes {
    private static final int MAX_CHAIN_LENGTH = 100;

    private Causes() {}

    /** Returns the failure and its causes, the outermost first. Returns an empty stream for null. */
    public static Stream<Throwable> chain(@Nullable Throwable failure) {
        return Stream.iterate(failure, Objects::nonNull, Throwable::getCause).limit(MAX_CHAIN_LENGTH);
    }

    /** Returns the outermost exception of this type among the failure and its causes. */
    public static <T extends Throwable> Optional<T> first(Class<T> type, @Nullable Throwable failure) {
        return chain(failure).filter(type::isInstance).map(type::cast).findFirst();
    }

    /** Returns the innermost cause, or the failure itself if it has no cause. */
    public static Throwable root(Throwable failure) {
        return chain(failure).reduce(failure, (outer, inner) -> inner);
    }

    /** Removes the {@link CompletionException} in which a future wraps the failure of an earlier stage. */
    public static Throwable unwrap(Throwable failure) {
        return failure instanceof CompletionException && failure.getCause() != null ? failure.getCause() : failure;
    }
}
