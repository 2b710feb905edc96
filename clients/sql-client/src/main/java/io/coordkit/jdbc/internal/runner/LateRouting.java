package io.coordkit.jdbc.internal.runner;

import io.coordkit.internal.sql.Dialect;
import io.coordkit.internal.sql.SqlText;
import io.coordkit.internal.sql.Statements;
import io.coordkit.jdbc.internal.SameDatabase;
import io.coordkit.jdbc.internal.SqlClient;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.SQLFeatureNotSupportedException;
import java.util.Collections;
import java.util.HashSet;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.WeakHashMap;
import java.util.regex.Pattern;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;

/**
 * Rejects a statement for which the application's code has chosen another database, as a routing aspect does. The
 * transaction has its connection by then, so the statement would run in the wrong database. A route to a replica is
 * harmless, and so is one to another schema if the statement qualifies its names. The check borrows a connection only
 * from a pool that it has not accepted before. Thread-safe.
 *
 * <p>Every read-only database counts as a replica. For a read, so does a database with the same name as the primary.
 * The check works only if the routing data source reveals the pool that it has chosen.
 */
final class LateRouting {
    private static final String REFUSAL =
            "This code routes the DataSource to another database or schema, for example by @DS. But its"
                    + " transaction has already begun in the database with Coordkit's tables, so the statement would run there."
                    + " Use a participant with a DataSource and a transaction manager for that other database. For another"
                    + " schema, qualify the names of tables, sequences and functions instead";

    private static final Pattern SCHEMA = Pattern.compile("[?&]currentSchema=([^&,]*)");

    private final SqlClient client;

    private final Map<DataSource, Route> accepted = Collections.synchronizedMap(new WeakHashMap<>());

    /**
     * A pool whose reads may run in the client's database.
     *
     * @param allowsWrites whether its writes may too
     * @param hasOtherCatalog whether it has another default database on MySQL, where a database is a schema
     * @param schema that of a session, which the pool's settings may have changed
     * @param functions the stored functions of that schema, in upper case
     */
    private record Route(
            boolean allowsWrites,
            boolean hasOtherCatalog,
            String schemaInUrl,
            @Nullable String schema,
            Set<String> functions) {}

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
        SqlText text = SqlText.read(sql, own.dialect().syntax());
        Route route = route(own, pool, text.writes()).orElse(null);
        if (route == null) {
            return false;
        }
        return hasSameSchema(own.connection(), route) || !UnqualifiedNames.areIn(text, route.functions());
    }

    /** Empty if the pool leads to another database. */
    private Optional<Route> route(Statements own, DataSource pool, boolean writes) throws SQLException {
        Route known = accepted.get(pool);
        if (known != null && (known.allowsWrites() || !writes)) {
            return Optional.of(known);
        }
        Optional<Route> route;
        try (Connection connection = pool.getConnection()) {
            route = inspect(own, connection, writes);
        } catch (SQLException e) {
            if (writes) { // a read must not fail because a replica is down
                throw e;
            }
            route = Optional.of(new Route(false, false, schemaInUrl(own.connection()), null, Set.of()));
        }
        route.ifPresent(found -> accepted.put(pool, found));
        return route;
    }

    private static Optional<Route> inspect(Statements own, Connection other, boolean writes) throws SQLException {
        // Some replicas accept writes, so a read needs only the same name.
        boolean fits = writes
                ? SameDatabase.isSharedBy(own, other)
                : Objects.equals(own.connection().getCatalog(), other.getCatalog());
        boolean hasOtherCatalog = !fits && !isReplica(own, other);
        return hasOtherCatalog && !reachesCatalog(own, other, writes)
                ? Optional.empty()
                : Optional.of(
                        new Route(writes, hasOtherCatalog, schemaInUrl(other), other.getSchema(), functionsOf(other)));
    }

    private static Set<String> functionsOf(Connection other) throws SQLException {
        Set<String> names = new HashSet<>();
        try (ResultSet rows = other.getMetaData().getFunctions(other.getCatalog(), other.getSchema(), "%")) {
            while (rows.next()) {
                names.add(rows.getString("FUNCTION_NAME").toUpperCase(Locale.ROOT));
            }
        }
        return names;
    }

    /** Whether a qualified name reaches the other connection's database, or for a read one with the same name. */
    private static boolean reachesCatalog(Statements own, Connection other, boolean writes) throws SQLException {
        Dialect dialect = own.dialect();
        return dialect.hasDatabasesAsSchemas()
                && Dialect.fits(dialect, other)
                && (!writes || dialect.identity(own).equals(dialect.identity(new Statements(other, dialect))));
    }

    /** The URL counts too, because a wrapper may have set the schema of a tenant on the transaction's session. */
    private static boolean hasSameSchema(Connection own, Route route) throws SQLException {
        String inUrl = schemaInUrl(own);
        String schema = route.schema();
        return !route.hasOtherCatalog()
                && (inUrl.equals(route.schemaInUrl())
                        || (schema != null && (schema.equals(inUrl) || schema.equals(own.getSchema()))));
    }

    private static boolean isReplica(Statements own, Connection other) throws SQLException {
        Dialect dialect = own.dialect();
        return Dialect.fits(dialect, other)
                && (other.isReadOnly() || dialect.isReadOnly(new Statements(other, dialect)));
    }

    private static String schemaInUrl(Connection connection) throws SQLException {
        return SCHEMA.matcher(String.valueOf(connection.getMetaData().getURL()))
                .results()
                .map(found -> found.group(1))
                .findFirst()
                .orElse("public");
    }
}
