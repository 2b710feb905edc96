package io.coordkit.spring.internal.transaction;

import io.coordkit.internal.framework.JoiningSource;
import io.coordkit.internal.framework.WatchedSource;
import java.lang.reflect.Method;
import java.util.Objects;
import java.util.Optional;
import javax.sql.DataSource;
import org.springframework.aop.framework.AopProxyUtils;
import org.springframework.jdbc.datasource.LazyConnectionDataSourceProxy;
import org.springframework.jdbc.datasource.TransactionAwareDataSourceProxy;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.util.ClassUtils;
import org.springframework.util.ReflectionUtils;

/** The data sources under which Spring binds connections to threads. Needs {@code spring-jdbc}. */
final class DataSourceKeys {
    private DataSourceKeys() {}

    /** Returns the data source under which managers bind the connections of this one. */
    static DataSource of(DataSource source) {
        DataSource target =
                source instanceof TransactionAwareDataSourceProxy proxy ? proxy.getTargetDataSource() : null;
        return WatchedSource.bare(target == null ? source : target);
    }

    /** Whether both differ only by Spring's proxies for transactions, or by a joining source. */
    static boolean haveSamePool(DataSource one, DataSource other) {
        return pool(one).equals(pool(other));
    }

    private static DataSource pool(DataSource source) {
        DataSource key = of(source);
        DataSource target = key instanceof LazyConnectionDataSourceProxy lazy ? lazy.getTargetDataSource() : null;
        if (key instanceof JoiningSource joining) {
            return pool(joining.pool());
        }
        return target == null ? key : pool(target);
    }

    /** Whether these keys differ only because one is a joining source for the other's pool. */
    static boolean areTwins(DataSource one, DataSource other) {
        return !one.equals(other) && JoiningSource.poolOf(one).equals(JoiningSource.poolOf(other));
    }

    /** Returns the manager behind its proxy, if it has one. */
    static Object target(PlatformTransactionManager manager) {
        return Objects.requireNonNullElse(AopProxyUtils.getSingletonTarget(manager), manager);
    }

    /** The managers of JDBC, JPA and Hibernate all have this method, but no common type for it. */
    static Optional<DataSource> ofManager(PlatformTransactionManager manager) {
        Object target = target(manager);
        Method getter = ClassUtils.getMethodIfAvailable(target.getClass(), "getDataSource");
        if (getter == null) {
            return Optional.empty();
        }
        ReflectionUtils.makeAccessible(getter);
        return ReflectionUtils.invokeMethod(getter, target) instanceof DataSource source
                ? Optional.of(WatchedSource.bare(source))
                : Optional.empty();
    }
}
