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
        return mark != null && mark.hasEnded()
                ? Optional.empty()
                : Optional.of(new SpringTransaction(mark, isCurrentTransactionReadOnly()));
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
        CallerRollback.demand(reason, cause);
    }

    @Override
    public Optional<String> pendingRollback() {
        return CallerRollback.pending();
    }

    @Override
    public void beforeCommit(Runnable check) {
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

    @Override
    public void atLast(Runnable release) {
        register(new TransactionSynchronization() {
            @Override
            public void afterCompletion(int status) {
                release.run();
            }
        });
    }

    /** Only a transaction that another manager has suspended can be without synchronization. */
    private static void register(TransactionSynchronization callback) {
        if (isSynchronizationActive()) {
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
