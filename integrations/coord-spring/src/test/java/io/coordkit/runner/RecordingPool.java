package io.coordkit.runner;

import com.zaxxer.hikari.HikariDataSource;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CopyOnWriteArrayList;

/** A pool that records the first word of each statement, except for those on accounts. */
final class RecordingPool extends HikariDataSource {
    /** Each connection can be unwrapped to this type. */
    record Sent(List<String> words) {}

    @Override
    public Connection getConnection() throws SQLException {
        return (Connection)
                recording(Connection.class, super.getConnection(), "", new Sent(new CopyOnWriteArrayList<>()));
    }

    private static Object recording(Class<?> type, Object target, String prepared, Sent sent) {
        return Proxy.newProxyInstance(
                RecordingPool.class.getClassLoader(), new Class<?>[] {type}, (proxy, method, given) -> {
                    Object first = given == null ? null : given[0];
                    if (Sent.class.equals(first)) {
                        return sent;
                    }
                    if (method.getName().equals("equals")) {
                        return System.identityHashCode(proxy) == System.identityHashCode(first);
                    }
                    if (method.getName()
                            .equals("setNetworkTimeout")) { // each use of a reserved connection begins with this
                        sent.words().clear();
                    }
                    String sql = first instanceof String text ? text : prepared;
                    if (method.getName().startsWith("execute") && !sql.contains("account")) {
                        sent.words().add(sql.substring(0, (sql + " ").indexOf(' ')));
                    }
                    try {
                        Object result = method.invoke(target, given);
                        return Statement.class.isAssignableFrom(method.getReturnType())
                                ? recording(method.getReturnType(), result, sql, sent)
                                : result;
                    } catch (InvocationTargetException e) {
                        throw Objects.requireNonNull(e.getCause());
                    }
                });
    }
}
