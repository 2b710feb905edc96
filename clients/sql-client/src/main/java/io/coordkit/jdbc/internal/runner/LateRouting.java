package io.coordkit.jdbc.internal.runner;

import io.coordkit.internal.sql.Dialect;
import io.coordkit.internal.sql.Statements;
import io.coordkit.jdbc.internal.SameDatabase;
import io.coordkit.jdbc.internal.SqlClient;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.SQLFeatureNotSupportedException;
import java.util.Collections;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.WeakHashMap;
import java.util.regex.Pattern;
import javax.sql.DataSource;

/**
 * Refuses a statement for which the application's code has chosen another database, as a routing aspect does. The
 * transaction has its connection by then, so the statement would run in the wrong database. A route to a replica is
 * harmless. The check takes a round trip only for a pool that it has not accepted before. Thread-safe.
 *
 * <p>Every read-only database counts as a replica. For a read, so does a database with the same name as the primary.
 * The check works only if the routing data source reveals the pool that it has chosen.
 */
final class LateRouting {
    private static final String REFUSAL =
            "This code routes the DataSource to another database or schema, for example by @DS. But its"
                    + " transaction has already begun in the database with Coordkit's tables, so the statement would run there."
                    + " Use a participant with a DataSource and a transaction manager for that other database";

    private static final Pattern SCHEMA = Pattern.compile("[?&]currentSchema=([^&,]*)");

    private final SqlClient client;

    /** The pools whose reads may run in the client's database. True if their writes may too. */
    private final Map<DataSource, Boolean> accepted = Collections.synchronizedMap(new WeakHashMap<>());

    LateRouting(SqlClient client) {
        this.client = client;
    }

    /** Call this before the application's code runs. */
    void watch(LocalTransaction local) {
        Optional<DataSource> first = client.poolBehindWrapper();
        if (first.isEmpty()) {
            return;
        }
        local.blocker().beforeStatement(sql -> {
            Optional<DataSource> chosen = client.poolBehindWrapper();
            if (chosen.isPresent() && !chosen.equals(first) && !accepts(local.sql(), chosen.get(), sql)) {
                SQLException refusal = new SQLFeatureNotSupportedException(REFUSAL, CommitBlocker.NOT_SUPPORTED);
                local.refuse(new IllegalStateException(REFUSAL, refusal));
                throw refusal;
            }
        });
    }

    private boolean accepts(Statements own, DataSource pool, String sql) throws SQLException {
        boolean writes = TransactionRules.writes(sql, own.dialect());
        Boolean known = accepted.get(pool);
        if (known != null && (known || !writes)) {
            return true;
        }
        try (Connection connection = pool.getConnection()) {
            // Some replicas accept writes, so a read needs only the same name.
            boolean fits = writes
                    ? SameDatabase.isSharedBy(own, connection)
                    : Objects.equals(own.connection().getCatalog(), connection.getCatalog());
            if ((!fits && !isReplica(own, connection))
                    || !schemaInUrl(own.connection()).equals(schemaInUrl(connection))) {
                return false;
            }
        } catch (SQLException e) {
            if (writes) { // a read must not fail because a replica is down
                throw e;
            }
        }
        accepted.put(pool, writes);
        return true;
    }

    private static boolean isReplica(Statements own, Connection other) throws SQLException {
        Dialect dialect = own.dialect();
        return Dialect.fits(dialect, other)
                && (other.isReadOnly() || dialect.isReadOnly(new Statements(other, dialect)));
    }

    /** The session's own schema would not do, because a wrapper may have set that of a tenant. */
    private static String schemaInUrl(Connection connection) throws SQLException {
        return SCHEMA.matcher(String.valueOf(connection.getMetaData().getURL()))
                .results()
                .map(found -> found.group(1))
                .findFirst()
                .orElse("public");
    }
}
