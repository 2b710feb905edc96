package io.coordkit.spring.internal.fresh;

import io.coordkit.lock.LockClient;
import io.coordkit.spring.internal.entities.SharedCaches;
import io.coordkit.txn.TwoPhase;
import java.util.Arrays;
import java.util.function.UnaryOperator;
import javax.sql.DataSource;
import org.springframework.beans.factory.BeanFactoryUtils;
import org.springframework.beans.factory.SmartInitializingSingleton;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.jdbc.datasource.DataSourceTransactionManager;
import org.springframework.orm.jpa.LocalContainerEntityManagerFactoryBean;
import org.springframework.transaction.jta.JtaTransactionManager;
import org.springframework.util.ClassUtils;

/**
 * In an application with locks, watches the data sources, and lets code under a lock bypass second-level caches.
 *
 * <p>A data source bean gets a proxy of its own class. If that is impossible, the bean stays as it is. Transaction
 * managers and JPA, which borrow the connections of transactions, then get a proxy of their own. Thread-safe.
 */
final class FreshReadsPostProcessor implements BeanPostProcessor, SmartInitializingSingleton {
    private static final String SWITCHED_OFF = "coordkitSwitchedOffLocks";

    private final ConfigurableListableBeanFactory beans;

    FreshReadsPostProcessor(ConfigurableListableBeanFactory beans) {
        this.beans = beans;
    }

    @Override
    public Object postProcessBeforeInitialization(Object bean, String name) {
        if (bean instanceof DataSourceTransactionManager manager && manager.getDataSource() != null && hasLocks()) {
            manager.setDataSource(proxies().forBorrower(manager.getDataSource()));
        } else if (SessionCaches.HAS_HIBERNATE && Jpa.isUnit(bean) && hasLocks()) {
            Jpa.prepare(bean, hasJta() ? UnaryOperator.identity() : proxies()::forBorrower);
        }
        return bean;
    }

    @Override
    public Object postProcessAfterInitialization(Object bean, String name) {
        if (bean instanceof DataSource source && hasLocks()) {
            return proxies().forBean(source);
        }
        if (SessionCaches.HAS_MYBATIS && MyBatisCaches.isFactory(bean) && (hasLocks() || hasTwoPhase())) {
            MyBatisCaches.addBypass(bean);
        }
        return bean;
    }

    /** Until now, JPA may have been starting in the background. */
    @Override
    public void afterSingletonsInstantiated() {
        if (SessionCaches.HAS_HIBERNATE && hasLocks()) {
            SharedCaches.bypassUnderLocks(beans);
        }
    }

    private DataSourceProxies proxies() {
        ClassLoader loader = beans.getBeanClassLoader();
        return new DataSourceProxies(loader == null ? ClassUtils.getDefaultClassLoader() : loader, hasJta());
    }

    private boolean hasLocks() {
        return Arrays.stream(BeanFactoryUtils.beanNamesForTypeIncludingAncestors(beans, LockClient.class, true, false))
                .anyMatch(name -> !name.equals(SWITCHED_OFF));
    }

    private boolean hasTwoPhase() {
        return BeanFactoryUtils.beanNamesForTypeIncludingAncestors(beans, TwoPhase.class, true, false).length > 0;
    }

    private boolean hasJta() {
        return ClassUtils.isPresent(
                        "jakarta.transaction.TransactionManager", getClass().getClassLoader())
                && beans.getBeanNamesForType(JtaTransactionManager.class, true, false).length > 0;
    }

    /** Is only loaded if Hibernate and {@code spring-orm} are on the class path. */
    private static final class Jpa {
        static boolean isUnit(Object bean) {
            return bean instanceof LocalContainerEntityManagerFactoryBean;
        }

        static void prepare(Object bean, UnaryOperator<DataSource> watch) {
            var unit = (LocalContainerEntityManagerFactoryBean) bean;
            DataSource source = unit.getDataSource();
            DataSource watched = source == null ? null : watch.apply(source);
            if (watched != null && watched.getClass() != source.getClass()) {
                unit.setDataSource(watched);
            }
            SharedCaches.bypassQueryCacheUnderLocks(unit.getJpaPropertyMap());
        }
    }
}
