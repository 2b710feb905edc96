package io.coordkit.sql;

import java.sql.Connection;
import java.sql.SQLException;

/**
 * Internal: checks that the JDBC driver for MySQL or MariaDB will not replace a connection's server session with a new
 * one.
 *
 * @deprecated This class is public by accident. It keeps working, but applications should not use it.
 */
@Deprecated(since = "0.1.0")
public final class DriverSession {
    private DriverSession() {}

    /** Throws a {@link io.coordkit.ConfigurationException} if the driver may replace the session. */
    public static void requireLasting(Connection connection, String database) throws SQLException {
        io.coordkit.internal.sql.DriverSessionCheck.requireLasting(connection, database);
    }
}
