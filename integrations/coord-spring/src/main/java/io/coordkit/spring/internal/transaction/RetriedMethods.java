package io.coordkit.spring.internal.transaction;

import io.coordkit.internal.framework.ApplicationFramework.Attempt;
import io.coordkit.internal.framework.ApplicationFramework.Transaction;
import io.coordkit.internal.logging.Throttle;
import io.coordkit.spring.internal.entities.EntityChanges;
import java.io.Serializable;
import java.sql.SQLTransactionRollbackException;
import java.util.Collection;
import java.util.List;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentHashMap.KeySetView;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;
import org.aopalliance.intercept.MethodInterceptor;
import org.aopalliance.intercept.MethodInvocation;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.aop.ProxyMethodInvocation;
import org.springframework.aop.framework.Advised;
import org.springframework.aop.framework.AopProxyUtils;
import org.springframework.aop.support.AopUtils;
import org.springframework.beans.factory.SmartInitializingSingleton;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.jdbc.datasource.ConnectionHolder;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.util.ClassUtils;

/**
 * Keeps the writes of a failed attempt out of Coordkit's transaction if advice, such as {@code @Retryable}, calls its
 * method again. The transaction fails with a conflict, so all its code runs again. From then on, a flush and a savepoint
 * precede that method, and a retry returns to the savepoint if that undoes the whole attempt. The attempts themselves
 * run as usual, and their final exception passes unchanged. Thread-safe.
 *
 * <p>A saga's step can be a reference to any bean's method. So each existing proxy gets an innermost interceptor, which
 * knows no library for retries. It creates no proxy, and skips frozen ones.
 */
public final class RetriedMethods implements BeanPostProcessor, SmartInitializingSingleton {
    private static final Logger log = LoggerFactory.getLogger(RetriedMethods.class);
    private static final Throttle.PerKey WARNINGS = new Throttle.PerKey(System::nanoTime);

    private final ConfigurableListableBeanFactory beans;
    private final Attempts attempts = new Attempts();

    public RetriedMethods(ConfigurableListableBeanFactory beans) {
        this.beans = beans;
    }

    /** Watches the calls of this thread during the work of the transaction. */
    static void watch(BoundResources duringWork, Transaction transaction) {
        duringWork.replace(RetriedMethods.class, transaction);
    }

    /** Has no order, so it runs after the post-processors that add advice. */
    @Override
    public Object postProcessAfterInitialization(Object bean, String name) {
        intercept(bean);
        return bean;
    }

    /** The proxy of a bean in a circular reference passes no post-processor. */
    @Override
    public void afterSingletonsInstantiated() {
        for (String name : beans.getSingletonNames()) {
            intercept(beans.getSingleton(name));
        }
    }

    private void intercept(@Nullable Object bean) {
        if (bean instanceof Advised proxy && AopUtils.isAopProxy(bean)) {
            if (!proxy.isFrozen()
                    && proxy.getAdvisorCount() > 0
                    && Stream.of(proxy.getAdvisors()).noneMatch(each -> each.getAdvice() instanceof Attempts)) {
                proxy.addAdvice(attempts);
            }
            intercept(AopProxyUtils.getSingletonTarget(bean));
        }
    }

    /** Proxies must stay serializable. The attempts of one call share its user attributes. */
    private static final class Attempts implements MethodInterceptor, Serializable {
        private static final long serialVersionUID = 1;
        private static final String FAILED = FailedAttempt.class.getName();

        /** The methods that have caused a conflict. All others are spared the early flush, and the round trips. */
        private final KeySetView<String, Boolean> retried = ConcurrentHashMap.newKeySet();

        @Override
        public @Nullable Object invoke(MethodInvocation invocation) throws Throwable {
            if (!(TransactionSynchronizationManager.getResource(RetriedMethods.class)
                            instanceof Transaction transaction)
                    || !(invocation instanceof ProxyMethodInvocation call)) {
                return invocation.proceed();
            }
            Flushed flushed;
            try {
                if (call.getUserAttribute(FAILED) instanceof FailedAttempt failed
                        && failed.transaction().equals(transaction)
                        && !failed.tryUndo()) {
                    retried.add(key(call));
                    transaction.refuse(conflict(call, failed.failure()));
                }
                // After a refusal, a flush could fail on the half-built entities of an attempt, and prevent the rerun.
                flushed = !retried.isEmpty() && !transaction.isRefused() && retried.contains(key(call))
                        ? Flushed.now()
                        : null;
            } catch (RuntimeException e) { // is no failure of the method, so its retry or fallback must not hide it
                transaction.refuse(e);
                throw e;
            }
            Attempt attempt = transaction.beginAttempt(flushed != null);
            BooleanSupplier changesEntities =
                    OuterTransactions.HAS_HIBERNATE ? EntityChanges.fromNow(resources()) : () -> false;
            Object result;
            try {
                result = call.proceed();
            } catch (Throwable e) { // is only noted
                attempt.failed();
                call.setUserAttribute(FAILED, new FailedAttempt(transaction, e, attempt, changesEntities, flushed));
                throw e;
            }
            attempt.succeeded();
            return result;
        }

        /** Many beans share the methods of an interface such as {@code CrudRepository}. */
        private static String key(ProxyMethodInvocation call) {
            return call.getProxy().getClass().getName() + " " + call.getMethod();
        }
    }

    private static Collection<Object> resources() {
        return TransactionSynchronizationManager.getResourceMap().values();
    }

    /** @param flushed null if no flush and no savepoint have preceded the attempt */
    private record FailedAttempt(
            Transaction transaction,
            Throwable failure,
            Attempt attempt,
            BooleanSupplier changesEntities,
            @Nullable Flushed flushed) {

        /** Returns false if only a rerun of the transaction helps. */
        boolean tryUndo() {
            if (changesEntities.getAsBoolean() || (flushed != null && flushed.isSpoilt())) {
                return false;
            }
            return !attempt.needsUndo() || (flushed != null && attempt.undo() && flushed.matchesDatabase());
        }
    }

    /** What a savepoint does not restore, as it was after the flush. */
    private record Flushed(List<BooleanSupplier> sessions, int callbacks) {
        static Flushed now() {
            return new Flushed(
                    OuterTransactions.HAS_HIBERNATE ? EntityChanges.flush(resources()) : List.of(), countCallbacks());
        }

        /** Each event adds a callback. */
        private static int countCallbacks() {
            return TransactionSynchronizationManager.isSynchronizationActive()
                    ? TransactionSynchronizationManager.getSynchronizations().size()
                    : 0;
        }

        boolean isSpoilt() {
            return countCallbacks() != callbacks
                    || resources().stream()
                            .anyMatch(each -> each instanceof ConnectionHolder held && held.isRollbackOnly())
                    || (!sessions.isEmpty() && EntityChanges.isAnyDirty(resources()));
        }

        /** Only Hibernate's sessions can be checked. That of MyBatis, for example, may have cached an undone row. */
        boolean matchesDatabase() {
            long all = resources().stream()
                    .filter(each -> OuterTransactions.isInTransaction(each) && !(each instanceof ConnectionHolder))
                    .count();
            return all == sessions.size() && sessions.stream().allMatch(BooleanSupplier::getAsBoolean);
        }
    }

    private static RuntimeException conflict(MethodInvocation call, Throwable failure) {
        String method = ClassUtils.getQualifiedMethodName(call.getMethod());
        String reason = "The method " + method + " has written, failed, and was retried inside Coordkit's transaction."
                + " Both attempts would commit, so the transaction is rolled back. From now on, a savepoint precedes"
                + " that method. If this happens again, put the retry on a method that does not write";
        if (WARNINGS.tryPass(method)) {
            log.warn(reason, failure);
        }
        return new IllegalStateException(reason, new SQLTransactionRollbackException(reason, "40001"));
    }
}
