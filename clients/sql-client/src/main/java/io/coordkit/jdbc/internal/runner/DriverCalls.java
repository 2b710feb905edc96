package io.coordkit.jdbc.internal.runner;

import java.lang.reflect.Method;
import java.sql.SQLClientInfoException;
import java.sql.SQLException;
import java.util.Arrays;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Calls of a driver by reflection, with the exceptions that their methods declare. */
final class DriverCalls {
    private static final String NO_CONNECTION = "08003";

    private DriverCalls() {}

    /** False for an interface of one driver. */
    static boolean isJdbc(Class<?> type) {
        return type.getPackageName().equals("java.sql");
    }

    static Method method(Class<?> type, String name) {
        try {
            return type.getMethod(name);
        } catch (NoSuchMethodException e) {
            throw new IllegalArgumentException(e);
        }
    }

    /** Throws what the driver throws. */
    static @Nullable Object invoke(Object target, Method method, Object @Nullable [] arguments) throws SQLException {
        try {
            return method.invoke(target, arguments);
        } catch (ReflectiveOperationException e) {
            if (e.getCause() instanceof SQLException failure) {
                throw failure;
            }
            if (e.getCause() instanceof Error error) {
                throw error;
            }
            throw e.getCause() instanceof RuntimeException unchecked ? unchecked : new IllegalStateException(e);
        }
    }

    /** Some methods declare no {@link SQLException}, so their refusal must be unchecked. */
    static @Nullable Object declared(Method method, CommitBlocker.Call call) throws Throwable {
        try {
            return call.run();
        } catch (SQLException e) {
            if (Arrays.stream(method.getExceptionTypes()).anyMatch(type -> type.isInstance(e))) {
                throw e;
            }
            throw new IllegalStateException(e.getMessage(), e);
        }
    }

    /** Returns the exception for a call whose connection is unavailable. */
    static SQLException refusal(Method method, String reason) {
        return Arrays.asList(method.getExceptionTypes()).contains(SQLClientInfoException.class)
                ? new SQLClientInfoException(reason, NO_CONNECTION, Map.of())
                : new SQLException(reason, NO_CONNECTION);
    }
}
