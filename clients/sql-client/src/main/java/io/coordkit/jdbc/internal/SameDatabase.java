package io.coordkit.jdbc.internal;

import io.coordkit.internal.sql.Dialect;
import io.coordkit.internal.sql.Statements;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import javax.sql.DataSource;

/**
 * Tells whether a connection of the application leads to the database of one {@link SqlClient}. With a routing data
 * source, it may not. Different URLs can still mean the same database, so the servers are asked once for each new URL.
 * Thread-safe.
 */
public final class SameDatabase {
    private final SqlExecutor executor;
    private final Set<String> urls = ConcurrentHashMap.newKeySet();
    private final Map<DataSource, Boolean> sources = new ConcurrentHashMap<>();

    SameDatabase(SqlExecutor executor) {
        this.executor = executor;
    }

    /** Notes the URL of the client's own connections. */
    void add(String url) {
        urls.add(url);
    }

    /** Whether statements on this connection reach the client's tables. Usually takes no round trip. */
    public boolean isReachedBy(Connection connection) throws SQLException {

        String url = String.valueOf(connection.getMetaData().getURL());
        if (urls.contains(url)) {
            return true;
        }

        boolean isSame = executor.once(own -> Dialect.fits(own.dialect(), connection)
                && own.dialect()
                        .identity(own)
                        .equals(own.dialect().identity(new Statements(connection, own.dialect()))));
        if (isSame) {
            urls.add(url);
        }
        return isSame;
    }

    /** Whether the connections of this data source begin in the same database as those of the client. */
    public boolean isDatabaseOf(DataSource source) throws SQLException {
        Boolean isSame = sources.get(source);
        if (isSame == null) {
            try (Connection other = source.getConnection()) {
                isSame = isReachedBy(other)
                        && executor.once(own -> Objects.equals(own.connection().getCatalog(), other.getCatalog()));
            }
            sources.put(source, isSame);
        }
        return isSame;
    }
}
