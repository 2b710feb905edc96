package io.coordkit.internal.framework;

import java.sql.Connection;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Tells each {@link JoiningSource} what the current thread is running: the body of a two-phase commit, a step or local
 * work, or Coordkit's own statements. Scopes nest. They are static, because the source is older than any coordinator.
 */
public final class JoinScope {
    /** Is null outside of a scope, so that threads of the application keep no class of Coordkit. */
    private static final ThreadLocal<@Nullable JoinScope> INNERMOST = new ThreadLocal<>();

    private final @Nullable JoinScope outer = INNERMOST.get();

    /** Null for Coordkit's own statements. */
    private final @Nullable Transaction transaction;

    /** A transaction that runs the application's code. */
    public interface Transaction {
        /** Its name in messages. */
        String name();

        /** True for the body of a two-phase commit, and for an XA participant's work; false for a step or local work. */
        boolean isBody();

        default boolean isOfParticipant() {
            return false;
        }

        /** Whether the source's database takes component in this transaction. */
        boolean covers(JoiningSource source);

        /** Returns a new handle to this transaction's connection in the source's database. */
        Connection handle(JoiningSource source, boolean isAutoCommit);
    }

    private JoinScope(@Nullable Transaction transaction) {
        this.transaction = transaction;
    }

    /** Begins a scope for the application's code. Call {@link #end} on the same thread. */
    public static JoinScope of(Transaction transaction) {
        return begin(new JoinScope(transaction));
    }

    /** Begins a scope in which joining sources are plain pools. Call {@link #end} on the same thread. */
    public static JoinScope ofCoordkit() {
        return begin(new JoinScope(null));
    }

    private static JoinScope begin(JoinScope scope) {
        INNERMOST.set(scope);
        return scope;
    }

    public void end() {
        INNERMOST.set(outer);
    }

    /** Whether it is Coordkit that borrows a connection now. */
    public static boolean isOfCoordkit() {
        JoinScope innermost = INNERMOST.get();
        return innermost != null && innermost.transaction == null;
    }

    /** Returns the transaction that the source joins now. Code in a body never joins a step around that body. */
    public static Optional<Transaction> joinedBy(JoiningSource source) {
        if (isOfCoordkit()) {
            return Optional.empty();
        }
        return transactions()
                .takeWhile(each -> !each.isBody())
                .filter(step -> step.covers(source))
                .findFirst()
                .or(() -> bodies().filter(body -> body.covers(source)).findFirst());
    }

    /** The two-phase bodies that this thread is in, from the innermost one. */
    public static Stream<Transaction> bodies() {
        return transactions().filter(Transaction::isBody);
    }

    private static Stream<Transaction> transactions() {
        return Stream.iterate(INNERMOST.get(), Objects::nonNull, scope -> scope.outer)
                .flatMap(scope -> Stream.ofNullable(scope.transaction));
    }
}
