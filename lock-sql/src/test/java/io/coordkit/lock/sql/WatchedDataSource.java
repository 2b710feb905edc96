package io.coordkit.lock.sql;

import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.sql.Connection;
import java.sql.Statement;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.UnaryOperator;
import javax.sql.DataSource;

/** Counts the statements on the connections of data sources, and can change them. Thread-safe. */
final class WatchedDataSource {
    private final UnaryOperator<String> change;
    private final AtomicLong statements = new AtomicLong();

    WatchedDataSource() {
        this(UnaryOperator.identity());
    }

    /** @param change returns the SQL that is run in place of the given SQL */
    WatchedDataSource(UnaryOperator<String> change) {
        this.change = change;
    }

    /** How many statements were prepared so far. */
    long statements() {
        return statements.get();
    }

    /** Returns a data source that is watched here, on top of another one. It does not show the pool behind it. */
    DataSource over(DataSource source) {
        return watched(DataSource.class, source);
    }

    private <T> T watched(Class<T> type, T target) {
        return type.cast(Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, (proxy, method, args) -> {
            if (method.getName().equals("prepareStatement")) {
                statements.incrementAndGet();
                args[0] = change.apply((String) args[0]);
            }
            if (type == Statement.class && method.getName().equals("execute")) {
                args[0] = change.apply((String) args[0]);
            }
            if (type == DataSource.class && method.getName().equals("isWrapperFor")) {
                return false;
            }
            try {
                Object result = method.invoke(target, args);
                return switch (method.getName()) {
                    case "getConnection" -> watched(Connection.class, (Connection) result);
                    case "createStatement" -> watched(Statement.class, (Statement) result);
                    default -> result;
                };
            } catch (InvocationTargetException e) {
                throw e.getCause();
            }
        }));
    }
}
