package io.coordkit.internal.sql;

import java.lang.reflect.InvocationHandler;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import org.jspecify.annotations.Nullable;

/** Shows each SQL text to a check, before a connection prepares or runs it. As thread-safe as the connection. */
public final class WatchedConnection {
    /** Throws if a statement of the application must not run. */
    @FunctionalInterface
    public interface Check {
        void run(String sql) throws SQLException;

        /** Called before a method of the connection whose name begins with {@code set}. */
        default void beforeSetter(String method) {}
    }

    private WatchedConnection() {}

    public static Connection of(Connection connection, Check check) {
        return (Connection) proxy(Connection.class, (proxy, method, arguments) -> {
            if (method.getName().startsWith("set")) {
                check.beforeSetter(method.getName());
            }
            String sql = sql(method, arguments);
            if (sql != null) {
                check.run(sql);
            }
            Object made = forward(connection, method, arguments);
            return made instanceof Statement statement && method.getReturnType() == Statement.class
                    ? statement(Statement.class, statement, null, (Connection) proxy, check)
                    : made;
        });
    }

    /**
     * Watches one statement. A prepared one is checked whenever it runs.
     *
     * @param maker the connection as the application knows it
     */
    public static Object statement(
            Class<?> type, Statement statement, @Nullable String prepared, Connection maker, Check check) {
        return proxy(type, (_, method, arguments) -> {
            String name = method.getName();
            if (name.equals("getConnection")) {
                return maker;
            }
            String given = sql(method, arguments);
            String sql = given == null ? prepared : given;
            if (sql != null && (name.startsWith("execute") || name.equals("addBatch"))) {
                check.run(sql);
            }
            return forward(statement, method, arguments);
        });
    }

    @SuppressWarnings("ReferenceEquality") // the same object, not an equal one
    private static Object proxy(Class<?> type, InvocationHandler handler) {
        return Proxy.newProxyInstance(
                WatchedConnection.class.getClassLoader(),
                new Class<?>[] {type},
                (proxy, method, arguments) -> method.getName().equals("equals")
                        ? proxy == arguments[0]
                        : handler.invoke(proxy, method, arguments));
    }

    private static @Nullable Object forward(Object target, Method method, Object @Nullable [] arguments)
            throws Throwable {
        try {
            return method.invoke(target, arguments);
        } catch (InvocationTargetException e) {
            throw e.getTargetException();
        }
    }

    /** Returns the SQL text that a call of JDBC gives to the database; null if it gives none. */
    public static @Nullable String sql(Method method, Object @Nullable [] arguments) {
        String name = method.getName();
        if (name.equals("setTransactionIsolation")) {
            return "SET SESSION CHARACTERISTICS AS TRANSACTION ISOLATION LEVEL"; // the statement that H2 runs for it
        }
        boolean takesSql = name.startsWith("execute") || name.startsWith("prepare") || name.equals("addBatch");
        return takesSql && arguments != null && arguments[0] instanceof String sql ? sql : null;
    }
}
