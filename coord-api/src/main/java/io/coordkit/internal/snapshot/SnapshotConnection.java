package io.coordkit.internal.snapshot;

import java.lang.reflect.InvocationHandler;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.sql.Connection;
import java.sql.DatabaseMetaData;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/**
 * Reports the calls of a connection and of its statements to a {@link SnapshotWatch}. Result sets stay as they are,
 * so reading them costs nothing more. As thread-safe as the connection.
 */
final class SnapshotConnection implements InvocationHandler {
    private static final Object[] NO_ARGUMENTS = {};

    /** With this fetch size, MySQL's driver rejects all other statements until the result is read. */
    private static final int STREAMING = Integer.MIN_VALUE;

    private final Connection target;
    private final SnapshotWatch watch;

    /** The fetch sizes of the open statements that have one. A commit would close their cursors. */
    private final Map<Statement, Integer> cursors = new ConcurrentHashMap<>();

    /** A read-only transaction keeps its snapshot. */
    private boolean isReadOnly;

    SnapshotConnection(Connection target, SnapshotWatch watch) {
        this.target = target;
        this.watch = watch;
    }

    static Connection proxy(InvocationHandler handler) {
        return (Connection) proxy(handler, Connection.class, SnapshotWatch.Watched.class);
    }

    private static Object proxy(InvocationHandler handler, Class<?>... types) {
        return Proxy.newProxyInstance(SnapshotConnection.class.getClassLoader(), types, handler);
    }

    Connection target() {
        return target;
    }

    SnapshotWatch watch() {
        return watch;
    }

    boolean isReadOnly() {
        return isReadOnly;
    }

    boolean hasCursor() {
        return !cursors.isEmpty();
    }

    boolean readsLatest() throws SQLException {
        return !cursors.containsValue(STREAMING)
                && watch.renewIfOld(this).isEmpty()
                && SnapshotWatch.readsLatest(target);
    }

    @Override
    public @Nullable Object invoke(Object proxy, Method method, Object @Nullable [] given) throws Throwable {
        Object[] arguments = given == null ? NO_ARGUMENTS : given;
        Object first = arguments.length == 0 ? null : arguments[0];
        if (first == SnapshotConnection.class && !method.getName().equals("equals")) {
            return method.getName().equals("unwrap") ? this : true;
        }
        boolean ends = false;
        boolean begins = false;
        switch (method.getName()) {
            case "unwatched" -> {
                return target;
            }
            case "commit", "rollback" -> ends = first == null;
            case "setAutoCommit" -> {
                ends = !Boolean.valueOf(target.getAutoCommit()).equals(first);
                begins = ends && Boolean.FALSE.equals(first);
            }
            case "setReadOnly" -> isReadOnly = Boolean.TRUE.equals(first);
            case "setSavepoint", "unwrap" -> watch.beforeTrace(this);
            default -> {}
        }
        Object result = forward(proxy, target, method, arguments);
        if (first instanceof Integer level && method.getName().equals("setTransactionIsolation")) {
            watch.afterIsolation(level);
        }
        if (ends) {
            cursors.clear();
            watch.afterEnd(begins);
        }
        if (result instanceof Statement statement && method.getReturnType().isInterface()) {
            boolean isUpdatable = isUpdatable(arguments);
            return watched(
                    statement, method.getReturnType(), proxy, first instanceof String sql ? sql : null, isUpdatable);
        }
        return result instanceof DatabaseMetaData schema ? watched(schema, proxy) : result;
    }

    private static boolean isUpdatable(Object[] arguments) {
        for (Object argument : arguments) {
            if (argument instanceof Integer option && option == ResultSet.CONCUR_UPDATABLE) {
                return true;
            }
        }
        return false;
    }

    private Object watched(
            Statement statement, Class<?> type, Object connection, @Nullable String prepared, boolean isUpdatable) {
        AtomicInteger fetchSize = new AtomicInteger();
        InvocationHandler handler = (proxy, method, given) -> {
            Object[] arguments = given == null ? NO_ARGUMENTS : given;
            switch (method.getName()) {
                case "getConnection" -> {
                    return connection;
                }
                case "addBatch" -> beforeRun(arguments, null, false);
                case "execute", "executeQuery" -> beforeRun(arguments, prepared, isUpdatable);
                case "executeUpdate", "executeLargeUpdate", "executeBatch", "executeLargeBatch" ->
                    beforeRun(arguments, prepared, false);
                case "unwrap" -> watch.beforeTrace(this);
                case "setFetchSize" -> fetchSize.set((Integer) arguments[0]);
                case "close" -> cursors.remove(statement);
                default -> {}
            }
            Object result = forward(proxy, statement, method, arguments);
            if (fetchSize.get() != 0 && result instanceof ResultSet) {
                cursors.put(statement, fetchSize.get());
            }
            return result;
        };
        return proxy(handler, type);
    }

    private void beforeRun(Object[] arguments, @Nullable String prepared, boolean isUpdatable) throws SQLException {
        String sql = arguments.length > 0 && arguments[0] instanceof String text ? text : prepared;
        if (sql != null) {
            watch.beforeStatement(this, sql);
        }
        if (isUpdatable) {
            watch.beforeTrace(this);
        }
    }

    private Object watched(DatabaseMetaData schema, Object connection) {
        InvocationHandler handler = (proxy, method, given) -> {
            if (method.getReturnType() == ResultSet.class) {
                watch.beforeStatement(this, "DESCRIBE");
            }
            return method.getName().equals("getConnection")
                    ? connection
                    : forward(proxy, schema, method, given == null ? NO_ARGUMENTS : given);
        };
        return proxy(handler, DatabaseMetaData.class);
    }

    @SuppressWarnings("ReferenceEquality") // the same object, not an equal one
    private static @Nullable Object forward(Object proxy, Object target, Method method, Object[] arguments)
            throws Throwable {
        if (method.getName().equals("equals")) {
            return proxy == arguments[0];
        }
        try {
            return method.invoke(target, arguments);
        } catch (InvocationTargetException e) {
            throw e.getTargetException();
        }
    }
}
