package io.coordkit.txn.saga.crash;

import com.zaxxer.hikari.HikariDataSource;
import com.zaxxer.hikari.util.DriverDataSource;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.util.Objects;
import java.util.Properties;
import java.util.concurrent.Callable;
import java.util.concurrent.atomic.AtomicReference;
import java.util.regex.Pattern;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;

/** Reports each commit that has written the ID of a saga. One object watches one connection. */
final class WatchedCommits {
    /** Leaves out the write that only renews the ownership. It depends on timing, and changes no progress. */
    private static final Pattern WRITE = Pattern.compile("INSERT INTO|UPDATE .+ SET (?!epoch = \\? WHERE)");

    private static final Pattern SAGA_ID = Pattern.compile("\\w+/[A-Z]{4}/[A-Z]+/.*");

    private final Connection connection;
    private final Watcher watcher;
    private @Nullable String uncommitted;

    private WatchedCommits(Connection connection, Watcher watcher) {
        this.connection = connection;
        this.watcher = watcher;
    }

    /** Runs the commits, and may stop before or after each one. */
    interface Watcher {
        <T extends @Nullable Object> T commit(String saga, Callable<T> commit) throws Exception;
    }

    /** Watches below the pool, because Coordkit sends no statement together with a commit through a wrapper of a pool. */
    static HikariDataSource pool(String url, int size, Watcher watcher) {
        HikariDataSource pool = Books.pool(url, size);
        pool.setDataSource(in(new DriverDataSource(url, null, new Properties(), null, null), watcher));
        return pool;
    }

    private static DataSource in(DataSource source, Watcher watcher) {
        return proxy(DataSource.class, (self, method, arguments) -> {
            Object result = invoke(source, method, arguments);
            return result instanceof Connection opened
                    ? proxy(Connection.class, new WatchedCommits(opened, watcher)::onConnection)
                    : result;
        });
    }

    private @Nullable Object onConnection(Object self, Method method, Object[] arguments) throws Exception {
        Callable<@Nullable Object> call = () -> invoke(connection, method, arguments);
        String saga = uncommitted;
        if (saga != null && method.getName().matches("commit|rollback") && method.getParameterCount() == 0) {
            uncommitted = null;
            return method.getName().equals("commit") ? watcher.commit(saga, call) : call.call();
        }
        if (method.getName().equals("prepareStatement")
                && WRITE.matcher((String) arguments[0]).find()) {
            return watch(Objects.requireNonNull(call.call()), ((String) arguments[0]).endsWith("; COMMIT"));
        }
        return call.call();
    }

    private PreparedStatement watch(Object write, boolean commits) {
        AtomicReference<String> about = new AtomicReference<>();
        return proxy(PreparedStatement.class, (self, method, arguments) -> {
            if (method.getParameterCount() == 2
                    && arguments[1] instanceof String text
                    && SAGA_ID.matcher(text).matches()) {
                about.set(text);
            }
            String saga = about.get();
            if (saga != null && method.getName().startsWith("execute")) {
                if (commits || connection.getAutoCommit()) {
                    uncommitted = null;
                    return watcher.commit(saga, () -> invoke(write, method, arguments));
                }
                uncommitted = saga;
            }
            return invoke(write, method, arguments);
        });
    }

    private static <T> T proxy(Class<T> type, InvocationHandler handler) {
        return type.cast(Proxy.newProxyInstance(WatchedCommits.class.getClassLoader(), new Class<?>[] {type}, handler));
    }

    private static @Nullable Object invoke(Object target, Method method, Object[] arguments) throws Exception {
        try {
            return method.invoke(target, arguments);
        } catch (InvocationTargetException e) {
            throw e.getCause() instanceof Exception cause ? cause : e;
        }
    }
}
