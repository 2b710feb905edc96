package io.coordkit.internal.sql;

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
        return (Connection) watched(Connection.class, connection, check, false, null);
    }

    /** As {@link #of}, but checks a prepared statement whenever it runs, and not when it is prepared. */
    public static Connection atEachRun(Connection connection, Check check) {
        return (Connection) watched(Connection.class, connection, check, true, null);
    }

    @SuppressWarnings("ReferenceEquality") // the same object, not an equal one
    private static Object watched(
            Class<?> type, Object target, Check check, boolean atEachRun, @Nullable String prepared) {
        return Proxy.newProxyInstance(
                WatchedConnection.class.getClassLoader(), new Class<?>[] {type}, (proxy, method, arguments) -> {
                    String name = method.getName();
                    if (name.equals("equals")) {
                        return proxy == arguments[0];
                    }
                    if (type == Connection.class && name.startsWith("set")) {
                        check.beforeSetter(name);
                    }
                    String sql = sql(method, arguments);
                    boolean runs = name.startsWith("execute") || name.equals("addBatch");
                    String checked = sql == null && runs ? prepared : sql;
                    if (checked != null && (runs || !atEachRun)) {
                        check.run(checked);
                    }
                    try {
                        Object result = method.invoke(target, arguments);
                        Class<?> made = method.getReturnType();
                        return made == Statement.class || (atEachRun && Statement.class.isAssignableFrom(made))
                                ? watched(made, result, check, atEachRun, sql)
                                : result;
                    } catch (InvocationTargetException e) {
                        throw e.getTargetException();
                    }
                });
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
