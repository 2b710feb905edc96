package io.coordkit.spring.internal.transaction;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.core.PriorityOrdered;
import org.springframework.jdbc.datasource.ConnectionHolder;
import org.springframework.jdbc.datasource.JdbcTransactionObjectSupport;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.TransactionExecution;
import org.springframework.transaction.TransactionExecutionListener;
import org.springframework.transaction.support.AbstractPlatformTransactionManager;
import org.springframework.transaction.support.DefaultTransactionStatus;
import org.springframework.util.ClassUtils;

/**
 * Tells the {@link TransactionBoundary} and each {@link OtherDataSource} about the transactions of a manager. If the
 * application has messages or sagas, it also marks each {@link OpenTransaction}. Thread-safe.
 */
public final class ManagerListeners implements BeanPostProcessor, PriorityOrdered {
    /** Comes early, because an advisor can make Spring create a manager together with the other post-processors. */
    @Override
    public int getOrder() {
        return LOWEST_PRECEDENCE;
    }

    @Override
    public Object postProcessBeforeInitialization(Object bean, String name) {
        if (bean instanceof AbstractPlatformTransactionManager manager) {
            watched(manager);
        }
        return bean;
    }

    static PlatformTransactionManager watched(AbstractPlatformTransactionManager manager) {
        // The application's own collection may be immutable.
        List<TransactionExecutionListener> all = new ArrayList<>(manager.getTransactionExecutionListeners());
        all.add(0, new Announcer(manager));
        if (Stream.of("io.coordkit.txn.outbox.SqlOutbox", "io.coordkit.txn.saga.SqlSagas")
                .anyMatch(type -> ClassUtils.isPresent(type, ManagerListeners.class.getClassLoader()))) {
            all.add(1, new Marker());
        }
        all.add(new BodyWarnings(manager));
        if (OuterTransactions.HAS_JTA) {
            JtaTransactions.listenerFor(manager).ifPresent(all::add);
        }
        manager.setTransactionExecutionListeners(all);
        return manager;
    }

    private static final class Marker implements TransactionExecutionListener {
        @Override
        public void afterBegin(TransactionExecution execution, @Nullable Throwable failure) {
            if (failure == null) {
                withConnection(execution, holder -> OpenTransaction.mark(holder, execution.isReadOnly()));
            }
        }

        @Override
        public void afterCommit(TransactionExecution execution, @Nullable Throwable failure) {
            withConnection(execution, OpenTransaction::unmark);
        }

        @Override
        public void afterRollback(TransactionExecution execution, @Nullable Throwable failure) {
            withConnection(execution, OpenTransaction::unmark);
        }

        private static void withConnection(TransactionExecution execution, Consumer<ConnectionHolder> action) {
            if (execution.isNewTransaction()
                    && execution instanceof DefaultTransactionStatus status
                    && status.getTransaction() instanceof JdbcTransactionObjectSupport jdbc
                    && jdbc.hasConnectionHolder()) {
                action.accept(jdbc.getConnectionHolder());
            }
        }
    }

    private record Announcer(PlatformTransactionManager manager) implements TransactionExecutionListener {
        @Override
        public void beforeBegin(TransactionExecution execution) {
            TransactionBoundary.beforeBegin(execution);
            OtherDataSource.beforeBegin(manager, execution);
        }

        @Override
        public void afterCommit(TransactionExecution execution, @Nullable Throwable failure) {
            OtherDataSource.afterEnd(execution);
        }

        @Override
        public void afterRollback(TransactionExecution execution, @Nullable Throwable failure) {
            OtherDataSource.afterEnd(execution);
        }

        @Override
        public void afterBegin(TransactionExecution execution, @Nullable Throwable failure) {
            TransactionBoundary.afterBegin();
        }
    }
}
