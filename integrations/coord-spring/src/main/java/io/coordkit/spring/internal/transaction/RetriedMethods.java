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
 * run as usual, and their final exception passes unchanged. A method loses its savepoint if that has caused a conflict
 * or has not prevented one, so code that can commit without it still does. Thread-safe.
 *
 * <p>A saga's step can be a reference to any bean's method. So each existing proxy gets an innermost interceptor, which
 * knows no library for retries. It creates no proxy, and skips frozen ones.
 */
public final class RetriedMethods implements BeanPostProcessor, SmartInitializingSingleton {
    private static final Logger log = LoggerFactory.getLogger(RetriedMethods.class);
    private static final Throttle.PerKey WARNINGS = new Throttle.PerKey(System::nanoTime);
    private static final String WRITTEN = "has written, failed, and was retried inside Coordkit's transaction. Both"
            + " attempts would commit, so the transaction is rolled back. If this happens again, put the retry on a"
            + " method that does not write";
    private static final String NOT_FLUSHED = "was retried earlier, so Coordkit has flushed the session before it. That"
            + " has failed, so the transaction is rolled back, and runs again without this flush";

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

        /** The methods that get a savepoint. All others are spared the early flush, and the round trips. */
        private final KeySetView<String, Boolean> retried = ConcurrentHashMap.newKeySet();

        @Override
        public @Nullable Object invoke(MethodInvocation invocation) throws Throwable {
            if (!(TransactionSynchronizationManager.getResource(RetriedMethods.class)
                            instanceof Transaction transaction)
                    || !(invocation instanceof ProxyMethodInvocation call)) {
                return invocation.proceed();
            }
            if (call.getUserAttribute(FAILED) instanceof FailedAttempt failed
                    && failed.transaction().equals(transaction)
                    && !failed.tryUndo()) {
                if (failed.flushed() == null) {
                    retried.add(key(call));
                } else {
                    retried.remove(key(call));
                }
                transaction.refuse(conflict(call, WRITTEN, failed.failure()));
            }
            Flushed flushed = null;
            if (!retried.isEmpty() && transaction.offersSavepoint() && retried.contains(key(call))) {
                try {
                    flushed = Flushed.now();
                } catch (RuntimeException e) { // the caller's entities may be valid by the time of the commit
                    retried.remove(key(call));
                    transaction.abandon(conflict(call, NOT_FLUSHED, e));
                    throw e;
                }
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
            return !attempt.needsUndo() || (flushed != null && flushed.isUnchanged() && attempt.undo());
        }
    }

    /** What a savepoint does not restore, as it was after the flush. */
    private record Flushed(List<Object> sessions, int callbacks) {
        static Flushed now() {
            if (!OuterTransactions.HAS_HIBERNATE) {
                return new Flushed(List.of(), countCallbacks());
            }
            EntityChanges.flush(resources());
            return new Flushed(EntityChanges.states(resources()), countCallbacks());
        }

        /** Each event adds a callback. */
        private static int countCallbacks() {
            return TransactionSynchronizationManager.isSynchronizationActive()
                    ? TransactionSynchronizationManager.getSynchronizations().size()
                    : 0;
        }

        boolean isSpoilt() {
            return resources().stream().anyMatch(each -> each instanceof ConnectionHolder held && held.isRollbackOnly())
                    || (!sessions.isEmpty() && EntityChanges.isAnyDirty(resources()));
        }

        /** Only Hibernate's sessions can be checked. That of MyBatis, for example, may have cached an undone row. */
        boolean isUnchanged() {
            long all = resources().stream()
                    .filter(each -> OuterTransactions.isInTransaction(each) && !(each instanceof ConnectionHolder))
                    .count();
            return all == sessions.size()
                    && countCallbacks() == callbacks
                    && (sessions.isEmpty() || sessions.equals(EntityChanges.states(resources())));
        }
    }

    private static RuntimeException conflict(MethodInvocation call, String problem, Throwable failure) {
        String method = ClassUtils.getQualifiedMethodName(call.getMethod());
        String reason = "The method " + method + " " + problem;
        if (WARNINGS.tryPass(reason)) {
            log.warn(reason, failure);
        }
        return new IllegalStateException(reason, new SQLTransactionRollbackException(reason, "40001"));
    }
}
