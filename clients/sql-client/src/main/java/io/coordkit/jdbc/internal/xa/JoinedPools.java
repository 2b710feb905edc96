package io.coordkit.jdbc.internal.xa;

import io.coordkit.internal.framework.JoiningSource;
import io.coordkit.internal.framework.TransactionConnections;
import io.coordkit.internal.sql.Statements;
import io.coordkit.jdbc.internal.SameDatabase;
import io.coordkit.jdbc.internal.pool.KnownPool;
import io.coordkit.jdbc.internal.runner.CommitBlocker;
import io.coordkit.sql.JdbcUrl;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.SQLFeatureNotSupportedException;
import java.util.Collections;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.WeakHashMap;
import java.util.concurrent.ConcurrentHashMap;
import javax.sql.DataSource;
import javax.sql.XADataSource;

/**
 * Compares the application's data sources with one declared database. URLs have aliases, so the servers are asked, once
 * for each URL. Thread-safe.
 */
public final class JoinedPools {
    private final String database;
    private final XADataSource xa;
    private final ControlConnections connections;
    private final Map<String, Comparison> ofUrls = new ConcurrentHashMap<>();

    /** Only for pools that cannot route. Any other data source is asked for a connection each time. */
    private final Map<DataSource, Comparison> ofPools = Collections.synchronizedMap(new WeakHashMap<>());

    /**
     * @param isolation the pool's level if it differs from that of the branches
     * @param missing see {@link HikariSettings#missingFrom}
     */
    private record Comparison(String place, boolean isSame, int isolation, Optional<String> missing) {}

    public JoinedPools(String database, XADataSource xa, ControlConnections connections) {
        this.database = database;
        this.xa = xa;
        this.connections = connections;
    }

    /** Whether the data source now leads to this database. */
    public boolean isReachedBy(DataSource source) throws SQLException {
        return compare(source).isSame();
    }

    /**
     * Rejects a joining source that leads elsewhere. Returns the isolation level that its statements expect, or
     * {@link TransactionConnections#DEFAULT_ISOLATION} if branches have that level anyway.
     */
    public int admit(JoiningSource source) throws SQLException {
        DataSource pool = source.pool();
        if (pool.equals(xa)
                || FreshXaSource.poolOf(xa).filter(own -> own.areOf(pool)).isPresent()) {
            return TransactionConnections.DEFAULT_ISOLATION;
        }
        Comparison found = compare(pool);
        if (!found.isSame()) {
            throw new SQLFeatureNotSupportedException(
                    "The data source of XaDatabase.joining(\"" + database + "\") leads to " + found.place()
                            + ", but another database is declared under that name. Correct the declaration. If the"
                            + " data source routes, declare each target, and route between their joining sources",
                    CommitBlocker.NOT_SUPPORTED);
        }
        if (found.missing().isPresent()) {
            throw new SQLFeatureNotSupportedException(
                    "The pool of XaDatabase.joining(\"" + database + "\") sets "
                            + found.missing().get() + ", which the connections of"
                            + " two-phase commit would miss. Set coordkit.two-phase.databases." + database
                            + ".jdbc-url to app: and the pool's name",
                    CommitBlocker.NOT_SUPPORTED);
        }
        return found.isolation();
    }

    private Comparison compare(DataSource source) throws SQLException {
        Comparison known = ofPools.get(source);
        if (known != null) {
            return known;
        }
        try (Connection other = source.getConnection()) {
            String url = String.valueOf(other.getMetaData().getURL());
            String key = System.identityHashCode(source) + " " + url + " " + other.getCatalog();
            known = ofUrls.get(key);
            if (known == null) {
                known = connections.run(own -> compare(own, source, other, url));
                ofUrls.put(key, known);
            }
        }
        if (KnownPool.of(source, 0).filter(pool -> pool.isExactly(source)).isPresent()) {
            ofPools.put(source, known);
        }
        return known;
    }

    private static Comparison compare(Statements own, DataSource source, Connection other, String url)
            throws SQLException {
        boolean isSame = SameDatabase.isSharedBy(own, other)
                && Objects.equals(own.connection().getSchema(), other.getSchema());
        int level = other.getTransactionIsolation();
        String ownUrl = String.valueOf(own.connection().getMetaData().getURL());
        return new Comparison(
                JdbcUrl.place(url),
                isSame,
                level == own.connection().getTransactionIsolation() ? TransactionConnections.DEFAULT_ISOLATION : level,
                HikariSettings.of(source).flatMap(pool -> pool.missingFrom(ownUrl)));
    }
}
