package io.coordkit.spring.internal.fresh;

import io.coordkit.internal.snapshot.SnapshotWatch;
import java.lang.reflect.Method;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.concurrent.atomic.AtomicBoolean;
import javax.sql.DataSource;
import org.aopalliance.intercept.MethodInterceptor;
import org.aopalliance.intercept.MethodInvocation;
import org.jspecify.annotations.Nullable;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/** Puts each connection of one data source under a {@link SnapshotWatch}. Thread-safe. */
final class WatchingInterceptor implements MethodInterceptor {
    private final DataSource target;
    private final boolean hasJta;
    private final AtomicBoolean isRepeatable = new AtomicBoolean();
    private volatile @Nullable DataSource proxy;

    /** With JTA, one transaction runs on many handles. As a callback, their watch is suspended and ends with it. */
    private record SharedWatch(WatchingInterceptor source, SnapshotWatch watch) implements TransactionSynchronization {}

    WatchingInterceptor(DataSource target, boolean hasJta) {
        this.target = target;
        this.hasJta = hasJta;
    }

    /** Records the proxy that calls this interceptor, and returns it. */
    DataSource of(DataSource own) {
        proxy = own;
        return own;
    }

    @Override
    @SuppressWarnings("ReferenceEquality") // the same object, not an equal one
    public @Nullable Object invoke(MethodInvocation call) throws Throwable {
        Method method = call.getMethod();
        Object[] arguments = call.getArguments();
        if (method.getDeclaringClass().isAssignableFrom(WatchingProxy.class)
                && method.getDeclaringClass().isInterface()) {
            return arguments.length == 0 || arguments[0] == proxy ? target : arguments[0];
        }
        for (int i = 0;
                i < arguments.length;
                i++) { // a pool only recognises its own connections, for example to evict one
            arguments[i] = arguments[i] instanceof SnapshotWatch.Watched watched ? watched.unwatched() : arguments[i];
        }
        Object result = call.proceed();
        if (!(result instanceof Connection connection) || !method.getName().equals("getConnection")) {
            return result;
        }
        Class<?> type = method.getReturnType();
        return type == Connection.class
                ? watchFor(connection).on(connection)
                : watchFor(connection).on(connection, handler -> SubclassProxies.of(type, handler));
    }

    private SnapshotWatch watchFor(Connection connection) throws SQLException {
        // A router's pools may have different isolation levels.
        boolean isOnePool = SnapshotWatch.isOfLocalPool(connection)
                && connection
                        .getClass()
                        .getPackageName()
                        .startsWith(target.getClass().getPackageName());
        SnapshotWatch own = SnapshotWatch.ofApplication(
                TransactionSynchronizationManager::isCurrentTransactionReadOnly,
                isOnePool ? isRepeatable : new AtomicBoolean());
        if (!hasJta
                || !TransactionSynchronizationManager.isActualTransactionActive()
                || !TransactionSynchronizationManager.isSynchronizationActive()
                || SnapshotWatch.isOfLocalPool(connection)
                || connection.getAutoCommit()) {
            return own;
        }
        for (TransactionSynchronization each : TransactionSynchronizationManager.getSynchronizations()) {
            if (each instanceof SharedWatch shared && shared.source().equals(this)) {
                return shared.watch();
            }
        }
        TransactionSynchronizationManager.registerSynchronization(new SharedWatch(this, own));
        return own;
    }
}
