package io.coordkit.jdbc.internal.runner;

import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** This thread's transactions that no framework manages, by their runners. */
final class UnmanagedTransactions {
    /** Is null outside of a transaction, so that threads of the application keep no class of Coordkit. */
    private static final ThreadLocal<@Nullable Open> INNERMOST = new ThreadLocal<>();

    private record Open(
            UserCodeRunner runner,
            LocalTransaction local,
            @Nullable Open outer) {}

    private UnmanagedTransactions() {}

    static Optional<LocalTransaction> of(UserCodeRunner runner) {
        return Stream.iterate(INNERMOST.get(), Objects::nonNull, Open::outer)
                .filter(open -> open.runner() == runner)
                .map(Open::local)
                .findFirst();
    }

    /** Adds a transaction, until the result is run. */
    static Runnable add(UserCodeRunner runner, LocalTransaction local) {
        return replaceBy(new Open(runner, local, INNERMOST.get()));
    }

    /** Hides all transactions, until the result is run. */
    static Runnable suspend() {
        return replaceBy(null);
    }

    private static Runnable replaceBy(@Nullable Open next) {
        Open before = INNERMOST.get();
        INNERMOST.set(next);
        return () -> INNERMOST.set(before);
    }
}
