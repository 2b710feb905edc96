package io.coordkit.jdbc.internal.runner;

import io.coordkit.internal.sql.Statements;
import io.coordkit.jdbc.internal.SameDatabase;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import org.jspecify.annotations.Nullable;

/**
 * A connection that the application's code uses beside its transaction. If both are in one database, its writes only
 * seem to be a part of that transaction. So a check runs before them. Not thread-safe.
 */
final class OtherConnection {
    private final Statements own;
    private final Connection other;
    private final Runnable beforeWrite;

    /** Is asked at the first write, because a lazy router chooses its database late. */
    private boolean isElsewhere;

    private OtherConnection(Statements own, Connection other, Runnable beforeWrite) {
        this.own = own;
        this.other = other;
        this.beforeWrite = beforeWrite;
    }

    static Connection watched(Statements own, Connection other, Runnable beforeWrite) {
        return (Connection) new OtherConnection(own, other, beforeWrite).watched(Connection.class, other);
    }

    private Object watched(Class<?> type, Object target) {
        return Proxy.newProxyInstance(
                OtherConnection.class.getClassLoader(), new Class<?>[] {type}, (proxy, method, arguments) -> {
                    if (method.getName().equals("equals")) {
                        return proxy == arguments[0];
                    }
                    check(RestrictedConnection.sql(method, arguments));
                    try {
                        Object result = method.invoke(target, arguments);
                        return method.getReturnType() == Statement.class ? watched(Statement.class, result) : result;
                    } catch (InvocationTargetException e) {
                        throw e.getTargetException();
                    }
                });
    }

    private void check(@Nullable String sql) throws SQLException {
        // A transaction-aware data source returns the transaction's own connection.
        if (sql != null
                && !isElsewhere
                && TransactionRules.writes(sql, own.dialect())
                && LocalTransaction.of(other).isEmpty()) {
            isElsewhere = !SameDatabase.isSharedBy(own, other);
            if (!isElsewhere) {
                beforeWrite.run();
            }
        }
    }
}
