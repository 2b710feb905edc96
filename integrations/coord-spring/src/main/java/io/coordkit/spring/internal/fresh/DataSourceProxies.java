package io.coordkit.spring.internal.fresh;

import io.coordkit.internal.framework.JoiningSource;
import io.coordkit.internal.framework.WatchedSource;
import java.lang.reflect.Modifier;
import java.lang.reflect.Proxy;
import java.util.stream.Stream;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;
import org.springframework.aop.framework.AopConfigException;
import org.springframework.aop.framework.ProxyFactory;
import org.springframework.aop.scope.ScopedObject;
import org.springframework.core.NativeDetector;
import org.springframework.jdbc.datasource.DelegatingDataSource;
import org.springframework.jdbc.datasource.TransactionAwareDataSourceProxy;
import org.springframework.util.ClassUtils;

/**
 * Makes the proxies that watch data sources. Spring binds their connections under the data source itself, so code that
 * has got it in another way still joins the same transactions. Thread-safe.
 */
record DataSourceProxies(@Nullable ClassLoader loader, boolean hasJta) {

    /** Returns the bean itself if a proxy would break its injection by class. With JTA, there is no other way. */
    DataSource forBean(DataSource bean) {
        if (!needsWatch(bean)) {
            return bean;
        }
        if (canBeExtended(bean)) {
            try {
                return proxy(bean, true, new Class<?>[0]);
            } catch (AopConfigException closed) { // for example a class whose package is not open
                return bean;
            }
        }
        boolean takesInterfaces = (hasJta || Proxy.isProxyClass(bean.getClass())) && !NativeDetector.inNativeImage();
        return takesInterfaces ? proxy(bean, false, ClassUtils.getAllInterfaces(bean)) : bean;
    }

    /** Returns the data source for a transaction manager or for JPA. */
    DataSource forBorrower(DataSource source) {
        return needsWatch(source) ? proxy(source, false, new Class<?>[] {DataSource.class}) : source;
    }

    /** The target of a scoped proxy is a bean too. A transaction-aware source lends the manager's connection. */
    private static boolean needsWatch(DataSource source) {
        if (source instanceof WatchedSource
                || source instanceof JoiningSource
                || source instanceof ScopedObject
                || source instanceof TransactionAwareDataSourceProxy) {
            return false;
        }
        DataSource target = source instanceof DelegatingDataSource outer ? outer.getTargetDataSource() : null;
        return target == null || needsWatch(target);
    }

    /** A final method would run on the proxy's empty fields. */
    private static boolean canBeExtended(DataSource bean) {
        Class<?> type = ClassUtils.getUserClass(bean);
        return !NativeDetector.inNativeImage()
                && !Modifier.isFinal(type.getModifiers())
                && Stream.of(type.getMethods())
                        .filter(method -> method.getDeclaringClass() != Object.class)
                        .map(method -> method.getModifiers())
                        .noneMatch(modifiers -> Modifier.isFinal(modifiers) && !Modifier.isStatic(modifiers));
    }

    private DataSource proxy(DataSource source, boolean keepsClass, Class<?>[] interfaces) {
        ProxyFactory factory = new ProxyFactory();
        factory.setTarget(source);
        factory.setProxyTargetClass(keepsClass);
        factory.setInterfaces(interfaces);
        factory.addInterface(WatchingProxy.class);
        WatchingInterceptor watching = new WatchingInterceptor(source, hasJta);
        factory.addAdvice(watching);
        return watching.of((DataSource) factory.getProxy(loader));
    }
}
