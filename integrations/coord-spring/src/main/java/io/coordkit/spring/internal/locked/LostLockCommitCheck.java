package io.coordkit.spring.internal.locked;

import java.lang.reflect.Method;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.BeanFactoryUtils;
import org.springframework.beans.factory.ListableBeanFactory;
import org.springframework.transaction.ConfigurableTransactionManager;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.TransactionExecution;
import org.springframework.transaction.TransactionExecutionListener;
import org.springframework.transaction.annotation.AnnotationTransactionAttributeSource;
import org.springframework.transaction.support.DefaultTransactionStatus;
import org.springframework.util.ReflectionUtils;

/**
 * Rolls a transaction back if a lock of its thread is lost. Spring calls this listener after all synchronizations, such
 * as the batches of MyBatis and the application's own listeners. The commit follows at once.
 *
 * <p>This class can only be used if {@code spring-tx} is on the class path.
 */
record LostLockCommitCheck(ThreadHolds holds) implements TransactionExecutionListener {

    /** Does nothing unless the bean manages transactions that belong to threads. */
    static void addTo(Object bean, ThreadHolds holds) {
        LostLockCommitCheck check = new LostLockCommitCheck(holds);
        if (bean instanceof PlatformTransactionManager
                && bean instanceof ConfigurableTransactionManager manager
                && !manager.getTransactionExecutionListeners().contains(check)) {
            // Other threads may be reading the manager's list.
            List<TransactionExecutionListener> listeners = new ArrayList<>(manager.getTransactionExecutionListeners());
            listeners.add(check);
            manager.setTransactionExecutionListeners(listeners);
        }
    }

    static void addToAll(ListableBeanFactory beans, ThreadHolds holds) {
        BeanFactoryUtils.beansOfTypeIncludingAncestors(beans, PlatformTransactionManager.class, false, false)
                .values()
                .forEach(manager -> addTo(manager, holds));
    }

    /** Spring names a transaction after its method, but leaves out the parameters. */
    static boolean onlyAnOverloadIsTransactional(Method method, Class<?> type) {
        var annotations = new AnnotationTransactionAttributeSource(false);
        return annotations.getTransactionAttribute(method, type) == null
                && Arrays.stream(ReflectionUtils.getAllDeclaredMethods(type))
                        .filter(other -> other.getName().equals(method.getName()))
                        .anyMatch(other -> annotations.getTransactionAttribute(other, type) != null);
    }

    @Override
    public void afterBegin(TransactionExecution transaction, @Nullable Throwable failure) {
        holds.stillOpen(transaction.getTransactionName());
    }

    @Override
    public void beforeCommit(TransactionExecution transaction) {
        if (holds.guardsCommit() && transaction.isNewTransaction()) {
            // If a listener has just set this mark, some managers still commit. So the locks are checked anyway.
            boolean isMarked = transaction.isRollbackOnly();
            if (!isMarked) {
                flush(transaction);
            }
            holds.beforeCommit(transaction.getTransactionName(), isMarked || transaction.isReadOnly());
        }
    }

    /**
     * JPA would write inside the commit, and may wait there for the next holder's rows. Other managers pass a flush on
     * to their synchronizations, which have already ended.
     */
    private static void flush(TransactionExecution transaction) {
        if (transaction instanceof DefaultTransactionStatus status
                && !status.isReadOnly()
                && status.getTransaction().getClass().getName().startsWith("org.springframework.orm.")) {
            status.flush();
        }
    }
}
