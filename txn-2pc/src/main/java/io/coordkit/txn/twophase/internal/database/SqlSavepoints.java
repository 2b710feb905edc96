package io.coordkit.txn.twophase.internal.database;

import java.lang.reflect.InvocationHandler;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Savepoint;
import java.sql.Statement;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/**
 * Adds savepoints to a connection of an XA driver, by SQL statements. Work needs savepoints to continue after a failed
 * statement. The servers allow them in a branch, but MySQL Connector/J and some versions of PostgreSQL's driver reject
 * the JDBC calls. As thread-safe as the driver's connection.
 */
final class SqlSavepoints implements InvocationHandler {
    private final Connection driver;
    private final String quote;
    private final AtomicInteger savepoints = new AtomicInteger();

    private SqlSavepoints(Connection driver, String quote) {
        this.driver = driver;
        this.quote = quote;
    }

    /** @param quote the character that quotes identifiers on this server */
    static Connection around(Connection driver, String quote) {
        return (Connection) Proxy.newProxyInstance(
                SqlSavepoints.class.getClassLoader(),
                new Class<?>[] {Connection.class},
                new SqlSavepoints(driver, quote));
    }

    /** @param name null if the caller has not named it */
    private record Mark(int number, @Nullable String name) implements Savepoint {
        String quoted(String quote) {
            return quote + (name == null ? "coordkit " + number : name.replace(quote, quote + quote)) + quote;
        }

        @Override
        public int getSavepointId() throws SQLException {
            if (name != null) {
                throw new SQLException("The savepoint has the name '" + name + "', and no number");
            }
            return number;
        }

        @Override
        public String getSavepointName() throws SQLException {
            if (name == null) {
                throw new SQLException("The savepoint has the number " + number + ", and no name");
            }
            return name;
        }
    }

    @Override
    public @Nullable Object invoke(Object proxy, Method method, Object @Nullable [] arguments) throws Throwable {
        Object argument = arguments == null ? null : arguments[0];
        if (method.getName().equals("setSavepoint")) {
            Mark mark = new Mark(savepoints.incrementAndGet(), (String) argument);
            execute("SAVEPOINT " + mark.quoted(quote));
            return mark;
        }
        if (argument instanceof Mark mark) {
            String verb = method.getName().equals("rollback") ? "ROLLBACK TO" : "RELEASE";
            execute(verb + " SAVEPOINT " + mark.quoted(quote));
            return null;
        }
        try {
            return method.invoke(driver, arguments);
        } catch (InvocationTargetException e) {
            throw e.getCause() == null ? e : e.getCause();
        }
    }

    private void execute(String sql) throws SQLException {
        try (Statement statement = driver.createStatement()) {
            statement.execute(sql);
        }
    }
}
