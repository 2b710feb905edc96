package io.coordkit.txn.twophase.internal.database;

import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.sql.Connection;
import java.sql.Statement;
import org.jspecify.annotations.Nullable;

/**
 * Notices if a transaction's body changes its database session, for example the schema, the role or a variable. Such a
 * change would also apply to the next branch on the connection. It cannot be undone reliably, because the data source
 * may have changed the session too. So the connection is not used again. Changes inside stored procedures and functions
 * are not noticed. As thread-safe as the connection.
 */
final class SessionWatch {
    private final XaDialect server;
    private final Connection connection;
    private volatile boolean changed;

    SessionWatch(Connection session, XaDialect server) {
        this.server = server;
        this.connection = watched(Connection.class, session);
    }

    /** The connection for the transaction's body. */
    Connection connection() {
        return connection;
    }

    /** Whether the body may have changed the session beyond its transaction. */
    boolean hasChanged() {
        return changed;
    }

    private <T> T watched(Class<T> type, Object target) {
        return type.cast(Proxy.newProxyInstance(
                SessionWatch.class.getClassLoader(),
                new Class<?>[] {type},
                (proxy, method, arguments) -> call(target, method, arguments)));
    }

    private @Nullable Object call(Object target, Method method, Object @Nullable [] arguments) throws Throwable {
        if (!changed && changes(target, method.getName(), arguments)) {
            changed = true;
        }
        try {
            Object answer = method.invoke(target, arguments);
            return method.getName().equals("createStatement") ? watched(Statement.class, answer) : answer;
        } catch (InvocationTargetException e) {
            throw e.getCause() == null ? e : e.getCause();
        }
    }

    private boolean changes(Object target, String method, Object @Nullable [] arguments) {
        if (method.startsWith("set")) {
            return target instanceof Connection && !method.equals("setSavepoint");
        }
        boolean takesSql = method.startsWith("execute") || method.startsWith("prepare") || method.equals("addBatch");
        return takesSql && arguments != null && arguments[0] instanceof String sql && server.changesSession(sql);
    }
}
