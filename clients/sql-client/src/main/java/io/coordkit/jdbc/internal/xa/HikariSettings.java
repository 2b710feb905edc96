package io.coordkit.jdbc.internal.xa;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.coordkit.internal.sql.DriverTypes;
import io.coordkit.jdbc.internal.source.DriverLogin;
import java.net.URLEncoder;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Pattern;
import javax.sql.DataSource;

/**
 * How a HikariCP pool of the application opens its connections. Branches of two-phase commit cannot borrow from that
 * pool: they change their sessions, and the transaction log needs connections meanwhile. So they are opened in the same
 * way. Each call reads the pool's present settings, by reflection, because HikariCP may be absent. Thread-safe.
 */
public final class HikariSettings {
    private static final Set<String> ACCOUNT = Set.of("user", "password");

    private static final Pattern AFFECTS_DATA = Pattern.compile(
            "(?i)[?&;]((\\w*(?:timezone|instants|encoding|charset|collation|sessionVariables|zeroDateTime|affectedRows"
                    + "|tinyInt|stringtype|options)\\w*)=[^&;]*)");

    private final DriverTypes.Unwrapped pool;

    private HikariSettings(DriverTypes.Unwrapped pool) {
        this.pool = pool;
    }

    /** Returns empty unless the data source is itself such a pool, and has a URL. */
    public static Optional<HikariSettings> of(DataSource source) {
        try {
            return DriverTypes.unwrap(source, "com.zaxxer.hikari.HikariDataSource")
                    .filter(pool -> pool.type().isInstance(source))
                    .map(HikariSettings::new)
                    .filter(pool -> pool.text("getJdbcUrl").isPresent());
        } catch (SQLException | RuntimeException e) { // wrappers throw anything
            return Optional.empty();
        }
    }

    boolean areOf(DataSource source) {
        return source.equals(pool.target());
    }

    /** The URL, with the driver's properties except the account. */
    public String url() {
        StringBuilder url = new StringBuilder(text("getJdbcUrl").orElseThrow());
        boolean isH2 = url.indexOf("jdbc:h2:") == 0;
        boolean isEncoded = !isH2 && url.indexOf("jdbc:mariadb:") != 0;
        driverProperties().forEach((key, value) -> {
            if (!ACCOUNT.contains(key)) {
                url.append(isH2 ? ';' : url.indexOf("?") < 0 ? '?' : '&')
                        .append(key)
                        .append('=')
                        .append(isEncoded ? URLEncoder.encode(value, UTF_8) : value);
            }
        });
        return url.toString();
    }

    public DriverLogin login() {
        Properties account = new Properties();
        driverProperties().forEach(account::setProperty);
        text("getUsername").ifPresent(user -> account.setProperty("user", user));
        text("getPassword").ifPresent(password -> account.setProperty("password", password));
        return DriverLogin.of(account);
    }

    private Map<String, String> driverProperties() {
        Map<String, String> all = new TreeMap<>();
        ((Properties) ask("getDataSourceProperties").orElseThrow())
                .forEach((key, value) -> all.put(key.toString(), value.toString()));
        return all;
    }

    /** The size of the pool. Before its start, this is negative unless the application has set it. */
    public int size() {
        return (Integer) ask("getMaximumPoolSize").orElseThrow();
    }

    /** The longest wait for a connection. */
    public Duration patience() {
        return Duration.ofMillis((Long) ask("getConnectionTimeout").orElseThrow());
    }

    /** Returns a setting that changes what statements read or store, and that connections of this URL would miss. */
    Optional<String> missingFrom(String otherUrl) {
        return text("getConnectionInitSql")
                .map(_ -> "connectionInitSql")
                .or(() -> AFFECTS_DATA
                        .matcher(url())
                        .results()
                        .filter(setting -> !otherUrl.contains(setting.group(1)))
                        .map(setting -> setting.group(2))
                        .findFirst());
    }

    /** Sets a new connection up. It is in auto-commit mode. */
    void prepare(Connection connection) throws SQLException {
        if (!url().contains("socketTimeout=")) {
            connection.setNetworkTimeout(Runnable::run, 0); // only the login had a limit
        }
        Optional<String> level = text("getTransactionIsolation");
        if (level.isPresent()) {
            connection.setTransactionIsolation(isolation(level.get()));
        }
        Optional<String> catalog = text("getCatalog");
        if (catalog.isPresent()) {
            connection.setCatalog(catalog.get());
        }
        Optional<String> schema = text("getSchema");
        if (schema.isPresent()) {
            connection.setSchema(schema.get());
        }
        Optional<String> init = text("getConnectionInitSql");
        if (init.isPresent()) {
            try (Statement statement = connection.createStatement()) {
                statement.execute(init.get());
            }
        }
    }

    /** HikariCP takes the name of a constant of {@link Connection}, or its number. */
    private static int isolation(String level) {
        try {
            return Connection.class.getField(level.toUpperCase(Locale.ROOT)).getInt(null);
        } catch (ReflectiveOperationException noName) {
            return Integer.parseInt(level);
        }
    }

    private Optional<String> text(String getter) {
        return ask(getter).map(String.class::cast);
    }

    private Optional<Object> ask(String getter) {
        try {
            return Optional.ofNullable(pool.call(getter));
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException("This version of HikariCP has no usable " + getter, e);
        }
    }
}
