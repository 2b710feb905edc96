package io.coordkit.jdbc.internal.source;

import io.coordkit.internal.sql.Statements;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;

/**
 * Asks a connection whether its server is read-only. After a switchover, the old primary keeps its connections and
 * answers queries with stale data. So {@link Connection#isValid} is not enough for a connection that Coordkit keeps.
 */
public final class ServerMode {
    private ServerMode() {}

    /**
     * Takes one round trip.
     *
     * @throws SQLException also if the server does not answer within the timeout. Close the connection then
     */
    public static boolean isReadOnly(Connection connection, Duration timeout) throws SQLException {
        try {
            int usual = connection.getNetworkTimeout();
            int millis = Math.toIntExact(timeout.toMillis());
            connection.setNetworkTimeout(Runnable::run, usual == 0 ? millis : Math.min(usual, millis));
            Statements sql = Statements.on(connection);
            boolean isReadOnly = sql.dialect().isReadOnly(sql);
            connection.setNetworkTimeout(Runnable::run, usual);
            return isReadOnly;
        } catch (RuntimeException e) { // some drivers report a lost connection in this way
            throw new SQLException(e.getMessage(), e);
        }
    }
}
