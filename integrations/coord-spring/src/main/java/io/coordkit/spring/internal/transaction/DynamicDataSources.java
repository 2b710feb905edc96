package io.coordkit.spring.internal.transaction;

import io.coordkit.internal.sql.DriverTypes;
import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.AbstractMap;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.BeanWrapper;
import org.springframework.beans.PropertyAccessorFactory;
import org.springframework.util.ClassUtils;
import org.springframework.util.ReflectionUtils;

/** Recognises the library dynamic-datasource, in order to reject the uses that give wrong results. Thread-safe. */
public final class DynamicDataSources {
    private static final String LIBRARY = "com.baomidou.dynamic.datasource.";

    /** The name of {@code @DS}. */
    public static final String ANNOTATION = LIBRARY + "annotation.DS";

    /** Null without the library. */
    private static final @Nullable Method TRANSACTION_ID = findTransactionId();

    /** A thread's connections, by transaction and route. Null without version 4 of the library. */
    private static final @Nullable Field CONNECTIONS = findConnections();

    private DynamicDataSources() {}

    private static @Nullable Field findConnections() {
        try {
            Class<?> factory =
                    ClassUtils.forName(LIBRARY + "tx.ConnectionFactory", DynamicDataSources.class.getClassLoader());
            factory.getMethod("getConnection", String.class, String.class);
            Field field = factory.getDeclaredField("CONNECTION_HOLDER");
            return field.trySetAccessible() ? field : null;
        } catch (ReflectiveOperationException | LinkageError e) {
            return null;
        }
    }

    private static @Nullable Method findTransactionId() {
        String type = LIBRARY + "tx.TransactionContext";
        ClassLoader loader = DynamicDataSources.class.getClassLoader();
        return ClassUtils.isPresent(type, loader)
                ? ClassUtils.getStaticMethod(ClassUtils.resolveClassName(type, loader), "getXID")
                : null;
    }

    /** Returns the library's router that this data source is or wraps. */
    public static Optional<DriverTypes.Unwrapped> router(DataSource source) {
        try {
            return DriverTypes.unwrap(source, LIBRARY + "DynamicRoutingDataSource");
        } catch (SQLException | RuntimeException e) { // wrappers throw anything
            return Optional.empty();
        }
    }

    /**
     * Wraps the present and future connections of one of this thread's transactions, until {@code bound} closes. The
     * library has no listener for them. Only here can the statements of JPA and of Spring's managers be seen too.
     *
     * @return false if this version of the library keeps its connections in another way
     */
    @SuppressWarnings("unchecked")
    static boolean wrapConnections(Object transaction, BoundResources bound, UnaryOperator<Connection> wrapper) {
        Field field = CONNECTIONS;
        if (field == null) {
            return false;
        }
        Consumer<Object> wrap = proxy -> {
            BeanWrapper bean = PropertyAccessorFactory.forBeanPropertyAccess(proxy);
            Connection original = (Connection) Objects.requireNonNull(bean.getPropertyValue("connection"));
            bean.setPropertyValue("connection", wrapper.apply(original));
            bound.atClose(() -> bean.setPropertyValue("connection", original));
        };
        Map<Object, Map<String, Object>> all = ((ThreadLocal<Map<Object, Map<String, Object>>>)
                        Objects.requireNonNull(ReflectionUtils.getField(field, null)))
                .get();
        Map<String, Object> byRoute = all.getOrDefault(transaction, new ConcurrentHashMap<>());
        byRoute.values().forEach(wrap);
        all.put(transaction, new AbstractMap<>() {
            @Override
            public Set<Entry<String, Object>> entrySet() {
                return byRoute.entrySet();
            }

            @Override
            public @Nullable Object put(String route, Object proxy) {
                Object before = byRoute.put(route, proxy);
                wrap.accept(proxy);
                return before;
            }
        });
        bound.atClose(() -> all.replace(transaction, byRoute));
        return true;
    }

    /** Suspends this thread's transaction until {@code hidden} closes, as the library does for {@code REQUIRES_NEW}. */
    static void suspend(BoundResources hidden) {
        if (TRANSACTION_ID != null && transactionId() instanceof String id) {
            Class<?> context = TRANSACTION_ID.getDeclaringClass();
            ReflectionUtils.invokeMethod(ClassUtils.getMethod(context, "remove"), null);
            hidden.atClose(
                    () -> ReflectionUtils.invokeMethod(ClassUtils.getMethod(context, "bind", String.class), null, id));
        }
    }

    /** Null outside of {@code @DSTransactional}. */
    static @Nullable Object transactionId() {
        return TRANSACTION_ID == null ? null : ReflectionUtils.invokeMethod(TRANSACTION_ID, null);
    }
}
