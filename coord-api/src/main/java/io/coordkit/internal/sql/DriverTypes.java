package io.coordkit.internal.sql;

import java.sql.SQLException;
import java.sql.Wrapper;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;

/** Finds the classes of drivers and pools by their names, because Coordkit is not compiled against them. Stateless. */
public final class DriverTypes {
    private DriverTypes() {}

    /** An object of a driver or a pool, and the public type through which its methods can be called. */
    public record Unwrapped(Class<?> type, Object target) {
        /** Calls a method that has no arguments. */
        public Object call(String method) throws ReflectiveOperationException {
            return type.getMethod(method).invoke(target);
        }
    }

    /** Returns the object of that type which the wrapper is or wraps. Empty if there is none, or no such class. */
    public static Optional<Unwrapped> unwrap(Wrapper wrapper, String typeName) throws SQLException {
        for (Class<?> type : visibleTypes(wrapper, typeName)) {
            if (type.isInstance(wrapper)) {
                return Optional.of(new Unwrapped(type, wrapper));
            }
            if (wrapper.isWrapperFor(type)) {
                return Optional.of(new Unwrapped(type, wrapper.unwrap(type)));
            }
        }
        return Optional.empty();
    }

    /** An application server may have the class in a loader that only the wrapper's own class can see. */
    private static Iterable<Class<?>> visibleTypes(Wrapper wrapper, String name) {
        return Stream.of(
                        wrapper.getClass().getClassLoader(),
                        DriverTypes.class.getClassLoader(),
                        Thread.currentThread().getContextClassLoader())
                .filter(Objects::nonNull)
                .flatMap(loader -> {
                    try {
                        return Stream.<Class<?>>of(Class.forName(name, false, loader));
                    } catch (ClassNotFoundException | LinkageError e) {
                        return Stream.empty();
                    }
                })
                .distinct()
                .toList();
    }
}
