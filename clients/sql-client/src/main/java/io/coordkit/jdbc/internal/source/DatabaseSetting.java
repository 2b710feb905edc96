package io.coordkit.jdbc.internal.source;

import io.coordkit.ConfigurationException;
import io.coordkit.config.Settings;
import io.coordkit.sql.JdbcUrl;
import java.time.Duration;
import java.util.Deque;
import javax.sql.DataSource;

/**
 * A setting that names a component's database, as a data source of the application or as a JDBC URL.
 *
 * @param database the beginning of messages
 * @param pool the name of the pool for a URL
 */
public record DatabaseSetting(String key, String database, String pool, Duration answerTimeout) {
    private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(5);

    /** For a URL, opens a pool of this size, and adds the task that closes it. */
    public DataSource open(String address, Settings settings, int connections, Deque<Runnable> opened) {
        Object client = settings.client(address).orElse(null);
        if (client instanceof DataSource source) {
            return source;
        }
        if (!address.startsWith("jdbc:")) {
            throw new ConfigurationException(
                    settings.fullKey(key) + " must be a JDBC URL, or app: with the name of a DataSource"
                            + (client == null
                                    ? ""
                                    : ", but '" + address + "' is a "
                                            + client.getClass().getName()));
        }
        OwnPool own = OwnPool.open(
                new UrlSource(address, DriverLogin.of(settings, "", address), CONNECT_TIMEOUT, answerTimeout),
                pool,
                connections,
                answerTimeout,
                database + " (" + settings.fullKey(key) + " is '" + JdbcUrl.place(address) + "')");
        opened.push(own::close);
        return own;
    }
}
