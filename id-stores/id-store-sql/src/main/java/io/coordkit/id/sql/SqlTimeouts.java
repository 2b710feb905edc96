package io.coordkit.id.sql;

import io.coordkit.sql.JdbcUrl;
import java.time.Duration;
import java.util.Properties;

/** Adds timeouts to connections to servers, because their drivers can wait forever by default. Stateless. */
final class SqlTimeouts {
    private static final Duration LIMIT = Duration.ofSeconds(10);

    private SqlTimeouts() {}

    /**
     * Returns the properties with default timeouts added. A timeout that the properties or the URL already set does not
     * change.
     */
    static Properties added(String jdbcUrl, Properties properties) {
        return added(jdbcUrl, properties, LIMIT);
    }

    /** As {@link #added(String, Properties)}, with another default timeout. */
    static Properties added(String jdbcUrl, Properties properties, Duration limit) {
        Properties all = new Properties();
        properties.stringPropertyNames().forEach(name -> all.setProperty(name, properties.getProperty(name)));
        JdbcUrl.limits(jdbcUrl, limit, limit).forEach(all::putIfAbsent);
        return all;
    }
}
