package io.coordkit.internal.sql;

import java.lang.reflect.Method;
import java.sql.SQLException;
import java.sql.Wrapper;
import java.util.Arrays;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Finds the classes of drivers and pools by their names, because Coordkit is not compiled against them. Stateless. */
public final class DriverTypes {
    private DriverTypes() {}

    /** An object of a driver or a pool, and the public type through which its methods can be called. */
    public record Unwrapped(Class<?> type, Object target) {
        /** Calls a method that has no arguments, or a chain of such methods with dots between their names. */
        public Object call(String methods) throws ReflectiveOperationException {
            return follow(methods).target;
        }

        /** As {@link #call}, with the declared type of the result. Its own class may not be public. */
        public Unwrapped follow(String methods) throws ReflectiveOperationException {
            int dot = methods.indexOf('.');
            Method first = type.getMethod(dot < 0 ? methods : methods.substring(0, dot));
            Unwrapped result = new Unwrapped(first.getReturnType(), first.invoke(target));
            return dot < 0 ? result : result.follow(methods.substring(dot + 1));
        }
    }

    /** Returns the object of that type which the wrapper is or wraps. Empty if there is none, or no such class. */
    public static Optional<Unwrapped> unwrap(Wrapper wrapper, String typeName) throws SQLException {
        // An application server may have the class in a loader that only the wrapper's own class can see.
        for (ClassLoader loader : Arrays.asList(
                wrapper.getClass().getClassLoader(),
                DriverTypes.class.getClassLoader(),
                Thread.currentThread().getContextClassLoader())) {
            Class<?> type = find(typeName, loader);
            if (type != null && type.isInstance(wrapper)) {
                return Optional.of(new Unwrapped(type, wrapper));
            }
            if (type != null && wrapper.isWrapperFor(type)) {
                return Optional.of(new Unwrapped(type, wrapper.unwrap(type)));
            }
        }
        return Optional.empty();
    }

    /** Calls a getter of the driver's object. Empty if there is no such object, or this version has no such method. */
    public static Optional<Object> ask(Wrapper wrapper, String typeName, String getter) throws SQLException {
        try {
            Optional<Unwrapped> driver = unwrap(wrapper, typeName);
            return driver.isPresent() ? Optional.of(driver.get().call(getter)) : Optional.empty();
        } catch (ReflectiveOperationException | RuntimeException e) { // wrappers throw anything
            return Optional.empty();
        }
    }

    private static @Nullable Class<?> find(String name, @Nullable ClassLoader loader) {
        try {
            return Class.forName(name, false, loader);
        } catch (ClassNotFoundException | LinkageError e) {
            return null;
        }
    }
}
