package io.coordkit.sql;

import io.coordkit.internal.logging.Addresses;
import io.coordkit.internal.sql.Dialect;
import java.time.Duration;
import java.util.Map;
import java.util.TreeMap;

/** Shortens JDBC URLs for messages, and adds timeouts to JDBC URLs. */
public final class JdbcUrl {
    private JdbcUrl() {}

    /**
     * Returns the URL without its parameters and credentials, so that messages contain no secrets. MySQL's driver also
     * accepts hosts in parentheses. These are removed too, because they can contain passwords. Returns {@code ***} for
     * a malformed URL, in which any part may be a piece of a password.
     */
    public static String place(String jdbcUrl) {
        return Addresses.place(jdbcUrl);
    }

    /**
     * Adds timeouts to a URL. Without them, the drivers of servers wait for a server that does not answer until the
     * network reports an error. Limits that are already in the URL stay. URLs of embedded databases are returned
     * unchanged.
     *
     * @param connect the limit for opening a connection
     * @param answer the limit for an answer of the server
     */
    public static String bounded(String jdbcUrl, Duration connect, Duration answer) {
        String url = jdbcUrl;
        for (Map.Entry<String, String> limit : limits(jdbcUrl, connect, answer).entrySet()) {
            url += (url.contains("?") ? '&' : '?') + limit.getKey() + '=' + limit.getValue();
        }
        return url;
    }

    /**
     * Returns the names and values of the JDBC driver's settings for these timeouts. They can be used in a URL or as
     * connection properties. Settings that the given URL already contains are left out.
     */
    public static Map<String, String> limits(String jdbcUrl, Duration connect, Duration answer) {
        Map<String, String> limits = new TreeMap<>();
        Dialect.timeoutUnitOf(jdbcUrl).ifPresent(unit -> {
            limits.put("connectTimeout", inUnits(connect, unit));
            limits.put("socketTimeout", inUnits(answer, unit));
        });
        limits.keySet().removeIf(name -> jdbcUrl.contains(name + '='));
        return limits;
    }

    /** Rounds up, because 0 would mean that there is no limit. */
    private static String inUnits(Duration limit, Duration unit) {
        return Long.toString(limit.plus(unit).minusNanos(1).dividedBy(unit));
    }
}
