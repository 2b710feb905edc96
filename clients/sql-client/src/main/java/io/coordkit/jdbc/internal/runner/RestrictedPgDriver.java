package io.coordkit.jdbc.internal.runner;

import java.lang.reflect.Field;
import java.lang.reflect.InaccessibleObjectException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.sql.Array;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.SQLFeatureNotSupportedException;
import java.sql.Statement;
import java.util.Objects;
import java.util.Set;
import java.util.function.BiFunction;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The interfaces of PostgreSQL's driver on a restricted connection, mainly for {@code COPY}. Only listed methods are
 * allowed, because others run SQL or return objects that could not be taken back. The driver's types are found by
 * their names, because Coordkit is not compiled against the driver. {@link RestrictedConnection} wraps all objects, and passes
 * the driver's own methods to this class. As thread-safe as the connection.
 */
final class RestrictedPgDriver {
    private static final String BASE = "org.postgresql.core.BaseConnection";
    private static final String STATEMENT = "org.postgresql.core.BaseStatement";
    private static final String ARRAY = "org.postgresql.jdbc.PgArray";
    private static final Set<String> TYPES = Set.of("org.postgresql.PGConnection", BASE);
    private static final Set<String> HARMLESS = Set.of(
            "createArrayOf",
            "createDriverResultSet",
            "escapeIdentifier",
            "escapeLiteral",
            "getBackendPID",
            "getEncoding",
            "getParameterStatus",
            "getParameterStatuses",
            "getStandardConformingStrings");

    private static final Logger log = LoggerFactory.getLogger(RestrictedPgDriver.class);

    private final Connection session;
    private final CommitBlocker guard;
    private final BiFunction<Class<?>, Object, Object> lend;
    /** The driver allows one COPY at a time on a connection. */
    private volatile @Nullable Copy latest;

    private record Copy(Class<?> type, Object operation) {}

    /** @param lend wraps an object as the given interface */
    RestrictedPgDriver(Connection session, CommitBlocker guard, BiFunction<Class<?>, Object, Object> lend) {
        this.session = session;
        this.guard = guard;
        this.lend = lend;
    }

    /** Whether {@link #as} can return an object of this type. */
    boolean offers(Class<?> type) throws SQLException {
        return TYPES.contains(type.getName()) && session.isWrapperFor(type);
    }

    /** Returns the borrowed connection as one of the driver's interfaces. */
    Object as(Class<?> type) throws ClassNotFoundException {
        return lend.apply(driverType(type, BASE), session);
    }

    /**
     * Restricts the result sets of a {@code PgArray}, because they lead to the driver's connection. The array itself gets
     * no wrapper, because applications cast it to that class. Other drivers' arrays do not show their connection.
     */
    void restrict(Array array) {
        if (!array.getClass().getName().equals(ARRAY)) {
            return;
        }
        try {
            Field field = array.getClass().getDeclaredField("connection");
            field.setAccessible(true);
            Object original = field.get(array);
            if (original != null) { // null after free()
                field.set(array, withRestrictedStatements(field.getType(), original));
            }
        } catch (ReflectiveOperationException | InaccessibleObjectException e) {
            log.debug("The result sets of an array in transaction '{}' cannot be restricted", guard.name(), e);
        }
    }

    /** All other calls only decode the array's value, which also works after the transaction. */
    private Object withRestrictedStatements(Class<?> type, Object connection) throws ClassNotFoundException {
        Class<?> statement = driverType(type, STATEMENT);
        return Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, (proxy, method, arguments) -> {
            Object answer = DriverCalls.invoke(connection, method, arguments);
            return answer instanceof Statement ? lend.apply(statement, answer) : answer;
        });
    }

    /** Runs a method that is not part of JDBC, or rejects it. */
    @Nullable
    Object invoke(Object proxy, Object target, Method method, Object @Nullable [] arguments) throws Throwable {
        Class<?> declaring = method.getDeclaringClass();
        if (declaring.getPackageName().equals("org.postgresql.copy")) {
            return call(target, method, arguments);
        }
        Object driver = target instanceof Connection ? session.unwrap(declaring) : target;
        Class<?> result = method.getReturnType();
        return switch (method.getName()) {
            case "getCopyAPI" ->
                result.getConstructor(driverType(declaring, BASE)).newInstance(proxy);
            case "getQueryExecutor" -> lend.apply(result, Objects.requireNonNull(call(driver, method, arguments)));
            case "startCopy" -> startCopy(driver, method, Objects.requireNonNull(arguments));
            default -> harmless(driver, method, arguments);
        };
    }

    /** The driver's {@code CopyManager} starts each COPY with this call. */
    private @Nullable Object startCopy(Object executor, Method method, Object[] arguments) throws Throwable {
        CommitBlocker.Call start = () -> call(executor, method, arguments);
        Object operation = guard.inspect((String) arguments[0]).mayEndTransaction ? guard.watched(start) : start.run();
        return operation == null ? null : copy(method.getReturnType(), operation);
    }

    private Object copy(Class<?> common, Object operation) throws ClassNotFoundException {
        Class<?> in = driverType(common, "org.postgresql.copy.CopyIn");
        Class<?> type = in.isInstance(operation) ? in : driverType(common, "org.postgresql.copy.CopyOut");
        latest = new Copy(type, operation);
        return lend.apply(type, operation);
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
            return DriverCalls.invoke(target, method, arguments);
        } catch (SQLException e) {
            throw guard.failed(e);
        }
    }

    private static Class<?> driverType(Class<?> known, String name) throws ClassNotFoundException {
        return Class.forName(name, false, known.getClassLoader());
    }
}
