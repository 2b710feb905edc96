package io.coordkit.jdbc.internal.notify;

import io.coordkit.internal.sql.DriverTypes;
import io.coordkit.jdbc.internal.SqlSession;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/**
 * The channels on which one connection listens. JDBC has no methods to receive notifications. Those of the driver are
 * called by reflection, because an application server may hide the driver's classes from Coordkit. Not thread-safe.
 */
final class ListeningSession implements AutoCloseable {
    static final String DRIVER = "org.postgresql.PGConnection";

    private final SqlSession session;
    private final DriverTypes.Unwrapped driver;
    private final Set<String> channels = new HashSet<>();

    record Notification(String channel, String payload) {}

    ListeningSession(SqlSession session) throws SQLException {
        this.session = session;
        this.driver = DriverTypes.unwrap(session.connection(), DRIVER)
                .orElseThrow(() -> new SQLException("The driver of this connection receives no notifications"));
    }

    /** Listens on these channels, and on no others. */
    void listenOn(Set<String> wanted) throws SQLException {
        for (String channel : List.copyOf(channels)) {
            if (!wanted.contains(channel)) {
                session.execute("UNLISTEN " + channel);
                channels.remove(channel);
            }
        }
        for (String channel : new TreeSet<>(wanted)) {
            if (channels.add(channel)) {
                session.execute("LISTEN " + channel);
            }
        }
    }

    /** Waits for notifications up to the given time. */
    List<Notification> await(Duration wait) throws SQLException {
        return receive((int) wait.toMillis());
    }

    /** @param millis how long to wait; -1 for not at all */
    private List<Notification> receive(int millis) throws SQLException {
        try {
            Method receive = driver.type().getMethod("getNotifications", int.class);
            List<Notification> all = new ArrayList<>();
            if (receive.invoke(driver.target(), millis) instanceof Object[] received) {
                for (Object each : received) {
                    var one = new DriverTypes.Unwrapped(receive.getReturnType().getComponentType(), each);
                    all.add(new Notification(
                            String.valueOf(one.call("getName")), String.valueOf(one.call("getParameter"))));
                }
            }
            return all;
        } catch (ReflectiveOperationException e) {
            throw e instanceof InvocationTargetException && e.getCause() instanceof SQLException failure
                    ? failure
                    : new SQLException("The driver did not return its notifications", e);
        }
    }

    /** Without this, the connection would still receive notifications when it is back in its pool. */
    @Override
    public void close() throws SQLException {
        listenOn(Set.of());
        receive(-1); // the driver would keep the last ones for the connection's next user
    }
}
