package io.coordkit.txn.core;

import java.sql.Connection;
import java.sql.SQLException;
import javax.sql.DataSource;
import org.jdbi.v3.core.ConnectionFactory;

/**
 * Internal: opens connections that wait at most one minute for each answer of the database. MySQL's driver has no such
 * limit by default. If the network is cut, a thread would then wait until TCP gives up, for 15 minutes or more. If the
 * data source sets a limit itself, that limit applies. Thread-safe.
 *
 * @deprecated This class is public by accident. It keeps working, but applications should not use it.
 */
@Deprecated(since = "0.1.0")
public record BoundedConnections(DataSource source) implements ConnectionFactory {
    /** The limit. The odd number distinguishes it from a limit of one minute that the data source may have set. */
    private static final int LIMIT_MILLIS = 60_007;

    @Override
    public Connection openConnection() throws SQLException {
        Connection connection = source.getConnection();
        change(connection, 0, LIMIT_MILLIS);
        return connection;
    }

    /** Removes the limit before closing the connection, because a pool may lend the connection to others. */
    @Override
    public void closeConnection(Connection connection) throws SQLException {
        try (connection) {
            change(connection, LIMIT_MILLIS, 0);
        }
    }

    private static void change(Connection connection, int from, int to) throws SQLException {
        if (!connection.isClosed() && connection.getNetworkTimeout() == from) {
            connection.setNetworkTimeout(Runnable::run, to);
        }
    }
}
