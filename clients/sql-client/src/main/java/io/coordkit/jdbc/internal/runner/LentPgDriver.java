package io.coordkit.jdbc.internal.runner;

import java.lang.reflect.InvocationHandler;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.SQLFeatureNotSupportedException;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The interfaces of PostgreSQL's driver on a borrowed connection, mainly for {@code COPY}. Only listed methods are
 * allowed, because others run SQL or return objects that could not be taken back. The driver's types are found by
 * their names, because Coordkit is not compiled against the driver. As thread-safe as the connection.
 */
final class LentPgDriver {
    private static final String BASE = "org.postgresql.core.BaseConnection";
    private static final Set<String> TYPES = Set.of("org.postgresql.PGConnection", BASE);
    private static final Set<String> HARMLESS = Set.of(
            "createArrayOf",
            "escapeIdentifier",
            "escapeLiteral",
            "getBackendPID",
            "getEncoding",
            "getParameterStatus",
            "getParameterStatuses",
            "getStandardConformingStrings");

    private final Connection session;
    private final Connection lent;
    private final CommitBlocker guard;
    private final Loan loan;
    /** The driver allows one COPY at a time on a connection. */
    private volatile @Nullable Copy latest;

    /** The time during which the connection is lent. */
    @FunctionalInterface
    interface Loan {
        /** Runs a call of the given method, unless the connection has been taken back. */
        @Nullable
        Object during(Method method, CommitBlocker.Call call) throws Throwable;
    }

    private record Copy(Class<?> type, Object operation) {}

    /** @param lent the wrapper of the session, which handles the methods of JDBC */
    LentPgDriver(Connection session, Connection lent, CommitBlocker guard, Loan loan) {
        this.session = session;
        this.lent = lent;
        this.guard = guard;
        this.loan = loan;
    }

    /** Whether {@link #as} can return an object of this type. */
    boolean offers(Class<?> type) throws SQLException {
        return TYPES.contains(type.getName()) && session.isWrapperFor(type);
    }

    /** Returns the borrowed connection as one of the driver's interfaces. */
    Object as(Class<?> type) throws SQLException, ClassNotFoundException {
        Class<?> base = driverType(type, BASE);
        Object driver = session.unwrap(base);
        return proxy(base, (proxy, method, arguments) -> {
            if (method.getDeclaringClass().isInstance(lent)) {
                return invoke(lent, method, arguments);
            }
            return loan.during(method, () -> switch (method.getName()) {
                case "getCopyAPI" -> method.getReturnType().getConstructor(base).newInstance(proxy);
                case "getQueryExecutor" -> executor(method.getReturnType(), call(driver, method, arguments));
                default -> harmless(driver, method, arguments);
            });
        });
    }

    /** The driver's {@code CopyManager} starts each COPY through this object. */
    private Object executor(Class<?> type, @Nullable Object real) {
        Object executor = Objects.requireNonNull(real);
        return proxy(
                type,
                (proxy, method, arguments) -> loan.during(method, () -> {
                    if (!method.getName().equals("startCopy")) {
                        return harmless(executor, method, arguments);
                    }
                    String sql = (String) arguments[0];
                    CommitBlocker.Call start = () -> call(executor, method, arguments);
                    Object operation = guard.mustWatch(sql) ? guard.watched(start) : start.run();
                    return operation == null ? null : copy(method.getReturnType(), operation);
                }));
    }

    private Object copy(Class<?> common, Object operation) throws ClassNotFoundException {
        Class<?> in = driverType(common, "org.postgresql.copy.CopyIn");
        Class<?> type = in.isInstance(operation) ? in : driverType(common, "org.postgresql.copy.CopyOut");
        latest = new Copy(type, operation);
        return proxy(type, (proxy, method, arguments) -> loan.during(method, () -> call(operation, method, arguments)));
    }

    /**
     * Ends a COPY that the work has left open, because the driver lets all other statements wait for it. Unfinished
     * input is cancelled, which fails the transaction. Output is read to its end, because the driver's cancel would
     * leave the rest of it in the connection.
     */
    void endCopy() throws ReflectiveOperationException {
        Copy copy = latest;
        if (copy == null) {
            return;
        }
        Method isActive = copy.type().getMethod("isActive");
        Method end =
                copy.type().getMethod(copy.type().getSimpleName().equals("CopyIn") ? "cancelCopy" : "readFromCopy");
        while (isActive.invoke(copy.operation()).equals(true)) {
            end.invoke(copy.operation());
        }
    }

    private @Nullable Object harmless(Object target, Method method, Object @Nullable [] arguments) throws Throwable {
        if (!HARMLESS.contains(method.getName())) {
            throw new SQLFeatureNotSupportedException(
                    method.getName() + " is not allowed here, because it could end the transaction or outlast it. Use"
                            + " the methods of JDBC, or getCopyAPI()",
                    CommitBlocker.NOT_SUPPORTED);
        }
        return call(target, method, arguments);
    }

    private @Nullable Object call(Object target, Method method, Object @Nullable [] arguments) throws Throwable {
        try {
            return invoke(target, method, arguments);
        } catch (SQLException e) {
            throw guard.failed(e);
        }
    }

    private static @Nullable Object invoke(Object target, Method method, Object @Nullable [] arguments)
            throws Throwable {
        try {
            return method.invoke(target, arguments);
        } catch (InvocationTargetException e) {
            throw Objects.requireNonNullElse(e.getCause(), e);
        }
    }

    private static Class<?> driverType(Class<?> known, String name) throws ClassNotFoundException {
        return Class.forName(name, false, known.getClassLoader());
    }

    private static Object proxy(Class<?> type, InvocationHandler handler) {
        InvocationHandler whole = (proxy, method, arguments) -> switch (method.getName()) {
            case "equals" -> proxy == arguments[0];
            case "hashCode" -> System.identityHashCode(proxy);
            case "toString" -> "borrowed " + type.getSimpleName();
            default -> declared(method, () -> handler.invoke(proxy, method, arguments));
        };
        return Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, whole);
    }

    /** Some methods of the driver declare no {@link SQLException}, so their refusal must be unchecked. */
    private static @Nullable Object declared(Method method, CommitBlocker.Call call) throws Throwable {
        try {
            return call.run();
        } catch (SQLException e) {
            if (Stream.of(method.getExceptionTypes()).anyMatch(type -> type.isInstance(e))) {
                throw e;
            }
            throw new IllegalStateException(e.getMessage(), e);
        }
    }
}
