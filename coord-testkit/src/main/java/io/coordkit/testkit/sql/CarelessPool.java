package io.coordkit.testkit.sql;

import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.util.List;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicBoolean;
import org.apache.tomcat.jdbc.pool.DataSource;

/**
 * Tomcat's pool, which by default resets nothing when a connection is returned. A {@link LastUser} gets each connection
 * before the backend. The pool notes each connection that the backend returns in another state. Thread-safe.
 */
final class CarelessPool extends DataSource {
    private final LastUser lastUser;
    private final Queue<String> changes = new ConcurrentLinkedQueue<>();
    private final Set<Connection> lent = ConcurrentHashMap.newKeySet();
    private volatile boolean mayChangeSchema;
    private volatile boolean isShutDown;

    CarelessPool(SchemaAccount account, LastUser lastUser) {
        this.lastUser = lastUser;
        setUrl(account.jdbcUrl());
        setDriverClassName(driver(account));
        setMaxActive(ConnectionSetUp.POOL_SIZE);
        setMaxIdle(ConnectionSetUp.POOL_SIZE);
        setMinIdle(0);
        setInitialSize(0);
    }

    private static String driver(SchemaAccount account) {
        try {
            return DriverManager.getDriver(account.jdbcUrl()).getClass().getName();
        } catch (SQLException e) {
            throw new IllegalStateException("There is no JDBC driver for " + account.server(), e);
        }
    }

    /** From now on, connections may come with another schema. */
    void allowOtherSchema() {
        mayChangeSchema = true;
    }

    /** Describes the connections that came back in another state than they were handed out. */
    List<String> changes() {
        return List.copyOf(changes);
    }

    /**
     * Ends all connections. Those in use are aborted first. The pool would roll them back, and Connector/J can hang for
     * ever if that meets {@code isReadOnly} on another thread.
     */
    void shutDown() {
        isShutDown = true;
        for (Connection connection : lent) {
            try {
                connection.abort(Runnable::run);
            } catch (SQLException | RuntimeException returned) {
                // Its user has closed it at this moment.
            }
        }
        close(true);
    }

    @Override
    public Connection getConnection() throws SQLException {
        Connection connection = super.getConnection();
        lent.add(connection);
        try {
            if (isShutDown) {
                throw new SQLException("The pool is closed");
            }
            return watched(connection, lastUser.use(connection, mayChangeSchema));
        } catch (SQLException e) {
            lent.remove(connection);
            connection.close();
            throw e;
        }
    }

    @SuppressWarnings("ReferenceEquality") // the same object, not an equal one
    private Connection watched(Connection connection, String before) {
        AtomicBoolean returned = new AtomicBoolean();
        return (Connection) Proxy.newProxyInstance(
                getClass().getClassLoader(), new Class<?>[] {Connection.class}, (self, method, arguments) -> {
                    if (method.getName().equals("equals")) {
                        return self == arguments[0];
                    }
                    if (method.getName().equals("close") && returned.compareAndSet(false, true)) {
                        compare(connection, before);
                        lent.remove(connection);
                    }
                    try {
                        return method.invoke(connection, arguments);
                    } catch (InvocationTargetException e) {
                        throw e.getCause();
                    }
                });
    }

    private void compare(Connection connection, String before) {
        try {
            String after = lastUser.inspect(connection);
            if (!after.equals(before)) {
                changes.add("came with [" + before + "], went back with [" + after + "]");
            }
        } catch (SQLException ended) {
            // A backend may end a connection. If the pool hands it out again, the next user fails.
        }
    }
}
