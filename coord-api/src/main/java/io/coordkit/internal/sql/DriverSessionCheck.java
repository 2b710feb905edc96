package io.coordkit.internal.sql;

import io.coordkit.ConfigurationException;
import java.lang.reflect.InvocationTargetException;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.Optional;
import java.util.regex.Pattern;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Checks that a JDBC connection to MySQL or MariaDB keeps its session on the server. With some settings, the drivers of
 * both databases replace a lost session by a new one, sometimes without an error.
 *
 * <p>If the session is replaced during an XA transaction, each later statement runs in a transaction of its own. The
 * writes of these statements are committed at once, even if the XA transaction is rolled back.
 */
public final class DriverSessionCheck {
    private static final Logger log = LoggerFactory.getLogger(DriverSessionCheck.class);
    /** The interface that all connections of MySQL Connector/J 8 and later implement. */
    private static final String MYSQL = "com.mysql.cj.jdbc.JdbcConnection";
    /**
     * Matches URLs with a mode for several hosts, such as {@code sequential}. In these modes, MariaDB's driver replaces
     * lost connections.
     */
    private static final Pattern MARIADB_MODE = Pattern.compile("jdbc:mariadb:[^/].*", Pattern.DOTALL);

    private static final String SEVERAL_HOSTS = "several hosts or a load balancer";
    private static final String ONE_HOST =
            "Name a single host in a URL that begins with jdbc:mysql:// or jdbc:mariadb://,"
                    + " for example a virtual address that leads to the current primary";

    private DriverSessionCheck() {}

    /**
     * Checks that the driver does not replace the connection's session. The check reads the settings in effect, whether
     * they come from the URL, from properties or from the data source.
     *
     * @param database the database's name, for messages
     * @throws ConfigurationException if the driver may replace the session. The message names the setting and says what
     *     to do
     */
    public static void requireLasting(Connection connection, String database) throws SQLException {
        String url = connection.getMetaData().getURL();
        if (url != null && MARIADB_MODE.matcher(WrappedUrls.plain(url)).matches()) {
            throw refusal(database, SEVERAL_HOSTS, ONE_HOST);
        }
        Optional<DriverTypes.Unwrapped> session = DriverTypes.unwrap(connection, MYSQL);
        if (session.isPresent()) {
            requireLasting(session.get(), database);
        }
    }

    private static void requireLasting(DriverTypes.Unwrapped session, String database) throws SQLException {
        try {
            if (session.call("isProxySet").equals(true)) {
                throw refusal(database, SEVERAL_HOSTS, ONE_HOST);
            }
            Object settings = session.call("getPropertySet");
            if (setting(settings, "autoReconnect").equals(true)) {
                throw refusal(
                        database,
                        "autoReconnect=true",
                        "Remove that setting: lost connections are replaced between transactions anyway");
            }
        } catch (InvocationTargetException e) {
            throw new SQLException("Database '" + database + "': the driver did not return its settings", e.getCause());
        } catch (ReflectiveOperationException e) {
            log.warn(
                    "Database '{}': this version of MySQL Connector/J does not return its settings. Make sure that"
                            + " autoReconnect is not set and that the URL names a single host",
                    database,
                    e);
        }
    }

    private static Object setting(Object settings, String name) throws ReflectiveOperationException {
        Object setting =
                settings.getClass().getMethod("getProperty", String.class).invoke(settings, name);
        return setting.getClass().getMethod("getValue").invoke(setting);
    }

    private static ConfigurationException refusal(String database, String setting, String remedy) {
        return new ConfigurationException("Database '" + database + "' uses a JDBC driver with " + setting
                + ". The driver would replace a lost connection in the middle of a transaction, and later writes would"
                + " be committed even if the transaction is rolled back. " + remedy);
    }
}
