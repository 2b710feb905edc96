package io.coordkit.spring.internal.transaction;

import static org.springframework.transaction.support.TransactionSynchronizationManager.isActualTransactionActive;
import static org.springframework.transaction.support.TransactionSynchronizationManager.isCurrentTransactionReadOnly;
import static org.springframework.transaction.support.TransactionSynchronizationManager.isSynchronizationActive;
import static org.springframework.transaction.support.TransactionSynchronizationManager.registerSynchronization;

import io.coordkit.internal.framework.ThreadTransaction;
import java.sql.Connection;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;
import org.springframework.transaction.support.TransactionSynchronization;

/**
 * A transaction of one of Spring's managers. Needs {@code spring-tx}, and for connections {@code spring-jdbc}.
 *
 * @param mark null if the manager has not announced the transaction, because it is no bean
 */
record SpringTransaction(@Nullable TransactionMark mark, boolean isReadOnly) implements ThreadTransaction {

    static Optional<ThreadTransaction> current() {
        // A transaction still counts as active while it calls its afterCompletion methods.
        if (!isActualTransactionActive() || !isSynchronizationActive()) {
            return Optional.empty();
        }
        TransactionMark mark = TransactionMark.innermost();
        SpringTransaction innermost = new SpringTransaction(mark, isCurrentTransactionReadOnly());
        // In a listener, a @Transactional method only seems to have a transaction: it joins the ended one.
        boolean hasEnded = mark == null
                ? TransactionMark.ended().findAny().isPresent()
                        && innermost.onlyConnection().isEmpty()
                : mark.hasEnded();
        if (hasEnded) {
            return Optional.empty();
        }
        return innermost.isReadOnly() ? outerWriting().or(() -> Optional.of(innermost)) : Optional.of(innermost);
    }

    private static Optional<ThreadTransaction> outerWriting() {
        return TransactionMark.outermostWriting().map(outer -> new SpringTransaction(outer, false));
    }

    @Override
    public Optional<Connection> connection(DataSource source) {
        return SpringFramework.HAS_JDBC ? BoundConnections.of(this, source) : Optional.empty();
    }

    @Override
    public Optional<Connection> onlyConnection() {
        return SpringFramework.HAS_JDBC ? BoundConnections.onlyOneOf(this) : Optional.empty();
    }

    @Override
    public boolean owns(Connection connection) {
        return SpringFramework.HAS_JDBC && BoundConnections.mayBelongTo(this, connection);
    }

    @Override
    public void fail(Throwable cause) {
        BooleanSupplier isPending = SpringFramework.HAS_JDBC ? BoundConnections.markRollbackOnly(this) : () -> true;
        beforeCommit(() -> {
            if (isPending.getAsBoolean()) { // after a TransactionException, Spring would not roll back
                throw new IllegalStateException(
                        "The transaction is rollback-only, because a call of Coordkit has failed in it. Let that"
                                + " exception pass, and set rollbackFor of @Transactional",
                        cause);
            }
        });
    }

    @Override
    public void rollBack(String reason, @Nullable Throwable cause) {
        if (mark != null && !mark.isInnermost()) {
            fail(new IllegalStateException(reason, cause));
        } else {
            beforeCommit(CallerRollback.demand(reason, cause)::check);
        }
    }

    @Override
    public Optional<String> pendingRollback() {
        return CallerRollback.pending();
    }

    @Override
    public void beforeCommit(Runnable check) {
        if (mark != null) {
            mark.addCheck(check);
            return;
        }
        register(new TransactionSynchronization() {
            @Override
            public void beforeCommit(boolean readOnly) {
                check.run();
            }
        });
    }

    @Override
    public void afterCommit(Runnable action) {
        register(new First(action, () -> {}));
    }

    @Override
    public void afterEnd(Runnable action) {
        register(new First(action, action));
    }

    /** Code in a transaction of one manager can also write in an outer transaction of another. */
    @Override
    public void atLast(Runnable release) {
        TransactionSynchronization last = new TransactionSynchronization() {
            @Override
            public void afterCompletion(int status) {
                release.run();
            }
        };
        TransactionMark.outermostWriting().ifPresentOrElse(outer -> outer.register(last), () -> register(last));
    }

    private void register(TransactionSynchronization callback) {
        if (mark != null) {
            mark.register(callback);
        } else if (isSynchronizationActive()) { // a step without a manager has none
            registerSynchronization(callback);
        }
    }

    /** Runs before the application's callbacks, which may take long, fail, or read the effects. */
    private static final class First implements TransactionSynchronization {
        private final Runnable onCommit;
        private final Runnable otherwise;
        private boolean hasRun;

        First(Runnable onCommit, Runnable otherwise) {
            this.onCommit = onCommit;
            this.otherwise = otherwise;
        }

        @Override
        public int getOrder() {
            return HIGHEST_PRECEDENCE;
        }

        @Override
        public void afterCommit() {
            hasRun = true;
            onCommit.run();
        }

        /** Spring skips {@link #afterCommit} if an earlier callback throws. */
        @Override
        public void afterCompletion(int status) {
            if (!hasRun) {
                otherwise.run();
            }
        }
    }
}
