package io.coordkit.jdbc.internal.source;

import io.coordkit.internal.logging.SecretMasking;
import io.coordkit.internal.sql.WrappedUrls;
import io.coordkit.sql.JdbcUrl;
import java.io.PrintWriter;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.sql.SQLFeatureNotSupportedException;
import java.time.Duration;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import java.util.Properties;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.logging.Logger;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;

/**
 * Opens a new connection to a JDBC URL for each use. It changes nothing in {@link DriverManager}, whose settings belong
 * to the whole JVM. Thread-safe.
 */
public final class UrlSource implements OwnSource {
    private static final org.slf4j.Logger log = LoggerFactory.getLogger(UrlSource.class);

    private final String url;
    private final DriverLogin login;
    private final Duration connect;
    private final Duration answer;
    private final Consumer<Connection> onOpen;
    private final AtomicBoolean hasConnected = new AtomicBoolean();
    private volatile int loginTimeout;

    /** A pool opens one connection at a time, so a login without an answer must not take as long as a statement may. */
    private volatile Duration loginAnswer;

    /**
     * The timeouts apply to servers, unless the URL or the login set others.
     *
     * @param connect the limit for opening a connection
     * @param answer the limit for an answer of the server
     * @throws io.coordkit.ConfigurationException if the URL is malformed
     */
    public UrlSource(String url, DriverLogin login, Duration connect, Duration answer) {
        this(url, login, connect, answer, connection -> {});
        WrappedUrls.requireWellFormed(url);
    }

    private UrlSource(String url, DriverLogin login, Duration connect, Duration answer, Consumer<Connection> onOpen) {
        this.url = url;
        this.login = login;
        this.connect = connect;
        this.answer = answer;
        this.loginAnswer = answer;
        this.onOpen = onOpen;
    }

    /** Returns a URL with which the driver creates no database. Only H2 would do that. */
    public static String existing(String url) {
        return WrappedUrls.plain(url).startsWith("jdbc:h2:")
                        && !url.toUpperCase(Locale.ROOT).contains(";IFEXISTS=")
                ? url + ";IFEXISTS=TRUE"
                : url;
    }

    /** Returns a source like this one, which reports each connection that it opens. */
    UrlSource reportingTo(Consumer<Connection> listener) {
        return new UrlSource(url, login, connect, answer, listener);
    }

    @Override
    public Connection getConnection() throws SQLException {
        Connection connection = logIn();
        if (!hasConnected.getAndSet(true) && !WrappedUrls.hasKnownDriver(url)) {
            log.warn(
                    "Coordkit does not know the driver of {}, and cannot limit the time for connecting. If the server"
                            + " does not answer, calls can wait for ever. Set the driver's own time limits in the URL",
                    JdbcUrl.place(url));
        }
        onOpen.accept(connection);
        return connection;
    }

    private Connection logIn() throws SQLException {
        Duration limit = loginAnswer;
        Properties properties = login.properties();
        Map<String, String> limits = new HashMap<>(JdbcUrl.limits(url, connect, limit));
        limits.keySet().removeIf(properties::containsKey);
        properties.putAll(limits);
        Connection connection = connectAndAdaptLimit(properties, limit);
        if (limits.containsKey("socketTimeout") && !limit.equals(answer)) {
            try {
                connection.setNetworkTimeout(Runnable::run, Math.toIntExact(answer.toMillis()));
            } catch (SQLException | RuntimeException e) { // drivers throw both
                connection.close();
                throw e;
            }
        }
        return connection;
    }

    /** The limit also grows after a login has used it up. Otherwise a server that has become slow stays out of reach. */
    private Connection connectAndAdaptLimit(Properties properties, Duration limit) throws SQLException {
        long began = System.nanoTime();
        try {
            Connection connection = DriverManager.getConnection(url, properties);
            limitLoginsTo(connect.plusNanos(System.nanoTime() - began).multipliedBy(2));
            return connection;
        } catch (SQLException e) {
            if (System.nanoTime() - began >= limit.toNanos()) {
                limitLoginsTo(limit.plus(connect));
            }
            throw withoutSecrets(e);
        }
    }

    /** The pool logs this exception. If no driver accepts the URL, the message quotes all of it. */
    private SQLException withoutSecrets(SQLException failure) {
        String message = String.valueOf(failure.getMessage());
        return (SQLException) SecretMasking.hide(
                message.contains(url)
                        ? new SQLException(
                                message.replace(url, JdbcUrl.place(url)), failure.getSQLState(), failure.getErrorCode())
                        : failure);
    }

    private void limitLoginsTo(Duration limit) {
        loginAnswer = limit.compareTo(answer) < 0 ? limit : answer;
    }

    @Override
    public Connection getConnection(String user, String password) throws SQLException {
        throw new SQLFeatureNotSupportedException("The account of this data source is fixed");
    }

    /** Does nothing, because no connection is used twice. */
    @Override
    public void evict(Connection connection, boolean allOthers) {}

    @Override
    public @Nullable PrintWriter getLogWriter() {
        return null;
    }

    @Override
    public void setLogWriter(PrintWriter out) {}

    @Override
    public int getLoginTimeout() {
        return loginTimeout;
    }

    /** Only remembers the value. A pool reads it back, as the time for which it waits for its threads when it closes. */
    @Override
    public void setLoginTimeout(int seconds) {
        loginTimeout = seconds;
    }

    @Override
    public Logger getParentLogger() throws SQLFeatureNotSupportedException {
        throw new SQLFeatureNotSupportedException();
    }

    @Override
    public <T> T unwrap(Class<T> type) throws SQLException {
        throw new SQLException("This data source wraps no other");
    }

    @Override
    public boolean isWrapperFor(Class<?> type) {
        return false;
    }
}
