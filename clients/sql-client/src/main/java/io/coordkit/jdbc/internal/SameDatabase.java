package io.coordkit.jdbc.internal;

import io.coordkit.internal.sql.Dialect;
import io.coordkit.internal.sql.Statements;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Tells whether a connection of the application leads to the database of one {@link SqlClient}. With a routing data
 * source, it may not. Different URLs can still mean the same database, so the servers are asked once for each new URL.
 * Thread-safe.
 */
public final class SameDatabase {
    private final SqlExecutor executor;
    private final Set<String> urls = ConcurrentHashMap.newKeySet();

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

        // The connection may be unusable during Coordkit's own statements, which suspend a JTA transaction.
        var own = executor.once(sql -> Map.entry(sql.dialect(), sql.dialect().identity(sql)));
        Dialect dialect = own.getKey();
        boolean isSame = Dialect.fits(dialect, connection)
                && own.getValue().equals(dialect.identity(new Statements(connection, dialect)));
        if (isSame) {
            urls.add(url);
        }
        return isSame;
    }

    /** Whether a connection of another data source is in the same database as one of Coordkit. */
    public static boolean isSharedBy(Statements own, Connection other) throws SQLException {
        Dialect dialect = own.dialect();
        return Dialect.fits(dialect, other)
                && Objects.equals(own.connection().getCatalog(), other.getCatalog())
                && (Objects.equals(
                                own.connection().getMetaData().getURL(),
                                other.getMetaData().getURL())
                        || dialect.identity(own).equals(dialect.identity(new Statements(other, dialect))));
    }
}
