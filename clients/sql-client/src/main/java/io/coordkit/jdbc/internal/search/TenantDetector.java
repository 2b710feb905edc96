package io.coordkit.jdbc.internal.search;

import io.coordkit.internal.sql.Statements;
import io.coordkit.jdbc.internal.ConnectionBorrower;
import io.coordkit.jdbc.internal.SqlExecutor;
import io.coordkit.jdbc.internal.pool.KnownPool;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;

/**
 * Searches for signs that the reserved connection cannot replace a caller-scoped one. Stateless.
 *
 * <p>If the caller has a connection, both must have the same URL, schema and role, and equal values in all session
 * variables that the database reads. Otherwise no other schema may have tables, no router may lead the caller to another
 * pool, and the database may read no session variable or role.
 *
 * <p>To find the variables that the database reads, the query searches the triggers and routines that the account can
 * see. On PostgreSQL, it also searches policies, views and column defaults. On MySQL and MariaDB, an account without the
 * right {@code TRIGGER} sees no triggers, so each user variable on the reserved connection counts as read. MySQL shows
 * these variables only to an account that may read {@code performance_schema.user_variables_by_thread}.
 */
final class TenantDetector {
    private TenantDetector() {}

    /**
     * Returns a query for the reserved connection, which is true if it finds no sign.
     *
     * @param ofCaller shows what the wrapper would do. Without that connection, only the database can tell
     */
    static SqlExecutor.Work<Boolean> areAbsent(ConnectionBorrower connections, Optional<Connection> ofCaller)
            throws SQLException {
        if (ofCaller.isEmpty()) {
            return reserved -> isRoutedToSamePool(connections)
                    && !reserved.dialect().hasOtherSchemas(reserved)
                    && reserved.dialect().sessionReads(reserved).isEmpty();
        }

        Statements held = Statements.on(ofCaller.get());
        ConnectionTarget wanted = ConnectionTarget.of(held);
        return reserved -> {
            if (!wanted.equals(ConnectionTarget.of(reserved))) {
                return false;
            }
            List<String> reads = reserved.dialect().sessionReads(reserved);
            return reads.isEmpty() || values(held, reads).equals(values(reserved, reads));
        };
    }

    /** On PostgreSQL, a variable without a value is null at first, and empty after its first use. */
    private static List<String> values(Statements sql, List<String> expressions) throws SQLException {
        return sql.one(
                row -> {
                    List<String> values = new ArrayList<>();
                    for (int column = 1; column <= expressions.size(); column++) {
                        values.add(Objects.requireNonNullElse(row.getString(column), ""));
                    }
                    return values;
                },
                "SELECT " + String.join(", ", expressions));
    }

    /** A router unwraps to the pool of this thread's tenant. */
    @SuppressWarnings("ReferenceEquality") // the same object, not an equal one
    private static boolean isRoutedToSamePool(ConnectionBorrower connections) {
        return connections
                .knownPool()
                .flatMap(own -> KnownPool.of(connections.source(), own.size())
                        .filter(pool -> pool.identity() == own.identity()))
                .isPresent();
    }
}
