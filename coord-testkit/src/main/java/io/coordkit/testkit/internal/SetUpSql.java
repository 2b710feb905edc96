package io.coordkit.testkit.internal;

import io.coordkit.testkit.TooLate;
import java.net.SocketTimeoutException;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Properties;
import java.util.stream.Stream;

/**
 * Runs the statements with which the kit prepares or checks a database. Their connections have a timeout, because
 * JUnit cannot interrupt a thread that reads from a socket. Thread-safe.
 */
public final class SetUpSql {
    private static final Duration LIMIT = Duration.ofMinutes(2);

    private SetUpSql() {}

    /** Statements on one connection. */
    @FunctionalInterface
    public interface Work<T> {
        T run(Connection connection) throws SQLException;
    }

    /**
     * Runs the work on a new connection to PostgreSQL, MariaDB or MySQL.
     *
     * @param failure the message if the work fails
     * @throws TooLate if the server is silent for two minutes
     * @throws IllegalStateException after any other failure
     */
    public static <T> T run(String jdbcUrl, String failure, Work<T> work) {
        return run(jdbcUrl, LIMIT, failure, work);
    }

    static <T> T run(String jdbcUrl, Duration limit, String failure, Work<T> work) {
        Properties properties = new Properties();
        long inDriversUnit = jdbcUrl.startsWith("jdbc:postgresql:") ? limit.toSeconds() : limit.toMillis();
        properties.setProperty("socketTimeout", Long.toString(inDriversUnit));
        try (Connection connection = DriverManager.getConnection(jdbcUrl, properties)) {
            return work.run(connection);
        } catch (SQLException e) {
            if (Stream.<Throwable>iterate(e, cause -> cause != null, Throwable::getCause)
                    .anyMatch(SocketTimeoutException.class::isInstance)) {
                throw new TooLate(failure + ": the server did not answer in time", e);
            }
            throw new IllegalStateException(failure + ": " + e.getMessage(), e);
        }
    }
}
