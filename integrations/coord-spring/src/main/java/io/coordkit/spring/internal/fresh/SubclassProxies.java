package io.coordkit.spring.internal.fresh;

import io.coordkit.internal.snapshot.SnapshotWatch;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Modifier;
import java.sql.Connection;
import org.springframework.cglib.proxy.Callback;
import org.springframework.cglib.proxy.Enhancer;
import org.springframework.cglib.proxy.Factory;
import org.springframework.cglib.proxy.MethodInterceptor;
import org.springframework.cglib.proxy.NoOp;
import org.springframework.objenesis.SpringObjenesis;

/**
 * Proxies for a pool whose {@code getConnection} returns a type of its own, as Druid's does. Spring's
 * {@code ProxyFactory} is too slow for each borrowed connection. Thread-safe.
 */
final class SubclassProxies {
    private static final SpringObjenesis INSTANCES = new SpringObjenesis();
    private static final ClassValue<Class<?>> SUBCLASSES = new ClassValue<>() {
        @Override
        protected Class<?> computeValue(Class<?> type) {
            Enhancer subclass = new Enhancer();
            subclass.setClassLoader(SubclassProxies.class.getClassLoader());
            subclass.setSuperclass(type.isInterface() ? Object.class : type);
            subclass.setInterfaces(
                    new Class<?>[] {type.isInterface() ? type : Connection.class, SnapshotWatch.Watched.class});
            subclass.setCallbackTypes(new Class<?>[] {MethodInterceptor.class, NoOp.class});
            subclass.setCallbackFilter(method -> Modifier.isPublic(method.getModifiers()) ? 0 : 1);
            return subclass.createClass();
        }
    };

    private SubclassProxies() {}

    static Connection of(Class<?> type, InvocationHandler handler) {
        Factory proxy = (Factory) INSTANCES.newInstance(SUBCLASSES.get(type), true);
        MethodInterceptor forward = (self, method, arguments, _) -> handler.invoke(self, method, arguments);
        proxy.setCallbacks(new Callback[] {forward, NoOp.INSTANCE});
        return (Connection) proxy;
    }
}
