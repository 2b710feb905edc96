package io.coordkit.spring.internal.transaction;

import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.core.PriorityOrdered;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.TransactionExecution;
import org.springframework.transaction.TransactionExecutionListener;
import org.springframework.transaction.jta.JtaTransactionManager;
import org.springframework.transaction.support.AbstractPlatformTransactionManager;

/**
 * Tells the {@link TransactionBoundary} and each {@link OtherDataSource} about the transactions of a manager. Also gives
 * each transaction its {@link TransactionMark}. Thread-safe.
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

    /** Returns the listeners of a manager without those of {@link #watched}. */
    static List<TransactionExecutionListener> ofOthers(AbstractPlatformTransactionManager manager) {
        return manager.getTransactionExecutionListeners().stream()
                .filter(each -> !(each instanceof Announcer || each instanceof Marker))
                .toList();
    }

    public static PlatformTransactionManager watched(AbstractPlatformTransactionManager manager) {
        // The application's own collection may be immutable.
        List<TransactionExecutionListener> all = new ArrayList<>(manager.getTransactionExecutionListeners());
        all.add(0, new Announcer(manager));
        all.add(1, new Marker(manager instanceof JtaTransactionManager));

        if (OuterTransactions.HAS_JTA) {
            JtaTransactions.listenerFor(manager).ifPresent(all::add);
        }
        manager.setTransactionExecutionListeners(all);
        return manager;
    }

    private record Marker(boolean isJta) implements TransactionExecutionListener {
        @Override
        public void afterBegin(TransactionExecution execution, @Nullable Throwable failure) {
            if (failure == null && execution.isNewTransaction()) {
                TransactionMark.begin(BoundConnections.holderOf(execution), isJta, execution.isReadOnly());
            }
        }

        @Override
        public void beforeCommit(TransactionExecution execution) {
            if (JoiningManager.transactionOf(execution) instanceof SpanningTransaction spanning) {
                spanning.flushQuietly(); // it may wait for rows, so the checks of locks come afterwards
            }
            TransactionMark mark = TransactionMark.innermost();
            if (mark != null
                    && execution.isNewTransaction()
                    && Objects.equals(mark.holder, BoundConnections.holderOf(execution))) {
                mark.check();
            }
        }

        @Override
        public void afterCommit(TransactionExecution execution, @Nullable Throwable failure) {
            afterRollback(execution, failure);
        }

        @Override
        public void afterRollback(TransactionExecution execution, @Nullable Throwable failure) {
            Object holder = execution.isNewTransaction() ? BoundConnections.holderOf(execution) : null;
            if (holder != null) {
                TransactionMark.forget(holder);
            }
        }
    }

    private record Announcer(PlatformTransactionManager manager) implements TransactionExecutionListener {
        @Override
        public void beforeBegin(TransactionExecution execution) {
            TransactionBoundary.beforeBegin(execution);
            OtherDataSource.beforeBegin(manager, execution);
            PlainConnection.beforeBegin(manager, execution);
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
