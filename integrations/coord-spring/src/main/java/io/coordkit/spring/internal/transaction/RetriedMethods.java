package io.coordkit.spring.internal.transaction;

import io.coordkit.internal.framework.ApplicationFramework;
import io.coordkit.internal.logging.Throttle;
import io.coordkit.spring.internal.entities.EntityChanges;
import java.sql.SQLTransactionRollbackException;
import java.util.function.BooleanSupplier;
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
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.util.ClassUtils;

/**
 * Prevents the commit of Coordkit's transaction if advice, such as {@code @Retryable}, calls a method again that has
 * written and failed. Both attempts would commit. The transaction fails with a conflict instead, so all its code runs
 * again. The attempts themselves run as usual, and their final exception passes unchanged. Thread-safe.
 *
 * <p>A saga's step can be a reference to any bean's method. So each existing proxy gets an innermost interceptor, which
 * knows no library for retries. It creates no proxy, and skips frozen ones.
 */
public final class RetriedMethods implements BeanPostProcessor, SmartInitializingSingleton {
    private static final Logger log = LoggerFactory.getLogger(RetriedMethods.class);
    private static final Throttle.PerKey WARNINGS = new Throttle.PerKey(System::nanoTime);

    private final ConfigurableListableBeanFactory beans;

    public RetriedMethods(ConfigurableListableBeanFactory beans) {
        this.beans = beans;
    }

    /** Watches the calls of this thread during the work of the transaction. */
    static void watch(BoundResources duringWork, ApplicationFramework.Transaction transaction) {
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

    private static void intercept(@Nullable Object bean) {
        if (bean instanceof Advised proxy && AopUtils.isAopProxy(bean)) {
            if (!proxy.isFrozen() && proxy.getAdvisorCount() > 0 && proxy.indexOf(Attempts.INTERCEPTOR) < 0) {
                proxy.addAdvice(Attempts.INTERCEPTOR);
            }
            intercept(AopProxyUtils.getSingletonTarget(bean));
        }
    }

    /** Is an enum, so that proxies stay serializable. The attempts of one call share its user attributes. */
    private enum Attempts implements MethodInterceptor {
        INTERCEPTOR;

        private static final String FAILED = FailedAttempt.class.getName();

        @Override
        public @Nullable Object invoke(MethodInvocation invocation) throws Throwable {
            if (!(TransactionSynchronizationManager.getResource(RetriedMethods.class)
                            instanceof ApplicationFramework.Transaction transaction)
                    || !(invocation instanceof ProxyMethodInvocation call)) {
                return invocation.proceed();
            }
            int writes = transaction.countWrites();
            if (call.getUserAttribute(FAILED) instanceof FailedAttempt failed
                    && failed.transaction().equals(transaction)
                    && failed.hasLeftWrites(writes)) {
                transaction.refuse(conflict(call, failed.failure()));
            }
            BooleanSupplier changesEntities = OuterTransactions.HAS_HIBERNATE
                    ? EntityChanges.fromNow(
                            TransactionSynchronizationManager.getResourceMap().values())
                    : () -> false;
            try {
                return call.proceed();
            } catch (Throwable e) { // is only noted
                boolean hasWritten = transaction.countWrites() > writes;
                call.setUserAttribute(FAILED, new FailedAttempt(transaction, e, writes, hasWritten, changesEntities));
                throw e;
            }
        }
    }

    private record FailedAttempt(
            ApplicationFramework.Transaction transaction,
            Throwable failure,
            int writesBefore,
            boolean hasWritten,
            BooleanSupplier changesEntities) {

        /** Advice between the retry and the method may have rolled back to a savepoint, as {@code NESTED} does. */
        boolean hasLeftWrites(int writesNow) {
            return (hasWritten && writesNow > writesBefore) || changesEntities.getAsBoolean();
        }
    }

    private static RuntimeException conflict(MethodInvocation call, Throwable failure) {
        String method = ClassUtils.getQualifiedMethodName(call.getMethod());
        String reason = "The method " + method + " has written, failed, and was retried inside Coordkit's transaction."
                + " Both attempts would commit, so the transaction is rolled back. Put the retry on a method that"
                + " does not write";
        if (WARNINGS.tryPass(method)) {
            log.warn(reason, failure);
        }
        return new IllegalStateException(reason, new SQLTransactionRollbackException(reason, "40001"));
    }
}
