package io.coordkit.spring.internal.transaction;

import io.coordkit.ConfigurationException;
import io.coordkit.internal.sql.DriverTypes;
import java.lang.reflect.Method;
import java.sql.SQLException;
import java.util.Optional;
import java.util.concurrent.Callable;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.util.ClassUtils;
import org.springframework.util.ReflectionUtils;

/** Recognises the library dynamic-datasource, in order to refuse the uses that give wrong results. Thread-safe. */
public final class DynamicDataSources {
    private static final String LIBRARY = "com.baomidou.dynamic.datasource.";

    /** The name of {@code @DS}. */
    public static final String ANNOTATION = LIBRARY + "annotation.DS";

    /** Null without the library. */
    private static final @Nullable Method TRANSACTION_ID = findTransactionId();

    private DynamicDataSources() {}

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
     * Runs work whose lock is released at its end. Inside {@code @DSTransactional}, that is before the commit, so the work
     * may not use that transaction. The library's callbacks cannot release the lock: it skips them if its commit fails.
     */
    public static @Nullable Object runLocked(Object method, BeanFactory beans, Callable<@Nullable Object> work)
            throws Exception {
        Object transaction = transactionId();
        if (transaction == null) {
            return work.call();
        }
        Runnable check = () -> {
            if (transaction.equals(transactionId())) {
                throw new ConfigurationException(method + " cannot use the database inside @DSTransactional, because"
                        + " its lock would be released before the commit. Put @Locked on the method that begins the"
                        + " transaction");
            }
        };
        try (BoundResources bound = new BoundResources()) {
            beans.getBeanProvider(DataSource.class).stream()
                    .filter(source -> router(source).isPresent())
                    .forEach(source -> bound.beforeUseIfUnbound(DataSourceKeys.of(source), check));
            return work.call();
        }
    }

    private static @Nullable Object transactionId() {
        return TRANSACTION_ID == null ? null : ReflectionUtils.invokeMethod(TRANSACTION_ID, null);
    }
}
