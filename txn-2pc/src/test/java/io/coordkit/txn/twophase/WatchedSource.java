package io.coordkit.txn.twophase;

import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.Set;
import javax.sql.XAConnection;
import javax.sql.XADataSource;

/** A data source that runs a task before a connection is opened or reused. */
public final class WatchedSource {
    /** The check for a read-only server begins with the last one. */
    private static final Set<String> METHODS = Set.of("getXAConnection", "isValid", "getNetworkTimeout");

    private WatchedSource() {}

    /** The task. If it fails, a new connection is refused, and a reused one counts as broken. */
    @FunctionalInterface
    public interface Watch {
        void wanted() throws SQLException;
    }

    public static XADataSource of(XADataSource source, Watch watch) {
        return watched(XADataSource.class, source, watch);
    }

    private static <T> T watched(Class<T> type, Object target, Watch watch) {
        return type.cast(Proxy.newProxyInstance(
                type.getClassLoader(), new Class<?>[] {type}, (proxy, method, arguments) -> {
                    if (METHODS.contains(method.getName())) {
                        watch.wanted();
                    }
                    try {
                        Object answer = method.invoke(target, arguments);
                        Class<?> kind = method.getReturnType();
                        return kind == XAConnection.class || kind == Connection.class
                                ? watched(kind, answer, watch)
                                : answer;
                    } catch (InvocationTargetException e) {
                        throw e.getCause() == null ? e : e.getCause();
                    }
                }));
    }
}
