package io.coordkit.internal.framework;

import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;

/**
 * What the current thread is running: the application's code in an {@link OwnTransaction}, or Coordkit's own statements.
 * Scopes nest, and each ends on its thread. They are static, because a {@link JoiningSource} or a lock client is older
 * than any coordinator.
 */
public final class TransactionScope {
    /** Is null outside of a scope, so that threads of the application keep no class of Coordkit. */
    private static final ThreadLocal<@Nullable TransactionScope> INNERMOST = new ThreadLocal<>();

    private final @Nullable TransactionScope before = INNERMOST.get();
    private final @Nullable Link transactions;
    private final boolean isOfCoordkit;
    private final boolean isRetried;

    private record Link(
            OwnTransaction transaction, @Nullable Link outer) {}

    private TransactionScope(@Nullable Link transactions, boolean isOfCoordkit, boolean isRetried) {
        this.transactions = transactions;
        this.isOfCoordkit = isOfCoordkit;
        this.isRetried = isRetried;
    }

    private static TransactionScope begin(@Nullable Link transactions, boolean isOfCoordkit, boolean isRetried) {
        TransactionScope scope = new TransactionScope(transactions, isOfCoordkit, isRetried);
        INNERMOST.set(scope);
        return scope;
    }

    /** Begins a scope for the application's code in this transaction. */
    public static TransactionScope of(OwnTransaction transaction) {
        boolean isRetried = isRetried() || transaction.kind() == OwnTransaction.Kind.PARTICIPANT;
        Link outer = transaction.kind() == OwnTransaction.Kind.MANAGED ? null : links();
        return begin(new Link(transaction, outer), false, isRetried);
    }

    /** Begins a scope in which joining sources are plain pools. */
    public static TransactionScope ofCoordkit() {
        return ofRunner(false);
    }

    /** As {@link #ofCoordkit}, around a whole transaction with the application's code and listeners. */
    public static TransactionScope ofRunner(boolean isRetried) {
        return begin(links(), true, isRetried || isRetried());
    }

    /** Begins a scope for code that runs again after a failure: a step, a destination, or the work of {@code once}. */
    public static TransactionScope ofRetriedCode() {
        return begin(links(), isOfCoordkit(), true);
    }

    /** Begins a scope that hides the thread's steps. */
    public static TransactionScope outsideOfSteps() {
        Link bodies = null;
        for (OwnTransaction body : bodies().toList().reversed()) {
            bodies = new Link(body, bodies);
        }
        return begin(bodies, isOfCoordkit(), isRetried());
    }

    /** Begins a scope that hides all transactions of the thread. */
    public static TransactionScope suspended() {
        return begin(null, isOfCoordkit(), isRetried());
    }

    public void end() {
        INNERMOST.set(before);
    }

    /** Whether it is Coordkit that borrows a connection now. */
    public static boolean isOfCoordkit() {
        TransactionScope innermost = INNERMOST.get();
        return innermost != null && innermost.isOfCoordkit;
    }

    /** Whether this thread is inside of {@link #ofRetriedCode}, or of an XA participant's work. */
    public static boolean isRetried() {
        TransactionScope innermost = INNERMOST.get();
        return innermost != null && innermost.isRetried;
    }

    /** Returns the innermost transaction, unless it is Coordkit that runs statements now. */
    public static Optional<OwnTransaction> active() {
        Link innermost = isOfCoordkit() ? null : links();
        return innermost == null ? Optional.empty() : Optional.of(innermost.transaction());
    }

    /** Returns the transaction that the source joins now: the innermost one, or a body of another coordinator around it. */
    public static Optional<OwnTransaction> joinedBy(JoiningSource source) {
        Optional<OwnTransaction> innermost = active();
        return innermost.isEmpty() || innermost.get().covers(source)
                ? innermost
                : transactions()
                        .takeWhile(OwnTransaction::isBody)
                        .filter(body -> body.covers(source))
                        .findFirst();
    }

    /** The two-phase bodies that this thread is in, from the innermost one. */
    public static Stream<OwnTransaction> bodies() {
        return transactions().filter(OwnTransaction::isBody);
    }

    /** While Coordkit commits a step, the application's listeners belong to the framework's transaction. */
    static Optional<ThreadTransaction> innermost() {
        return active().filter(each -> each.kind() != OwnTransaction.Kind.MANAGED)
                .map(each -> each);
    }

    static Optional<ThreadTransaction> on(DataSource source) {
        return isOfCoordkit()
                ? Optional.empty()
                : transactions()
                        .<ThreadTransaction>map(each -> each)
                        .filter(each -> each.connection(source).isPresent())
                        .findFirst();
    }

    private static Stream<OwnTransaction> transactions() {
        return Stream.iterate(links(), Objects::nonNull, Link::outer).map(Link::transaction);
    }

    private static @Nullable Link links() {
        TransactionScope innermost = INNERMOST.get();
        return innermost == null ? null : innermost.transactions;
    }
}
