package io.coordkit.id.sql;

import io.coordkit.internal.sql.SqlFailureKind;
import io.coordkit.internal.sql.Statements;
import io.coordkit.internal.sql.TableState;
import java.sql.SQLException;
import java.util.Optional;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The column in which a counter or a worker record names the server that wrote it, so that a failover shows. */
final class ServerColumn {
    private static final Logger log = LoggerFactory.getLogger(ServerColumn.class);

    static final String NAME = "coordkit_server";

    private ServerColumn() {}

    /**
     * Returns the expression for the present server's value of the column. Empty if the table's rows get no such value.
     *
     * @param further the other columns that the caller needs to handle a failover
     * @throws io.coordkit.ConfigurationException if the table lacks a column
     */
    static Optional<String> expression(Statements sql, TableState table, String... further) throws SQLException {
        Optional<String> expression = sql.dialect().primaryExpression();
        // The nodes of such a cluster take turns, and all of them have each commit.
        if (expression.isEmpty() || sql.dialect().traits(sql).hasSeveralWriters()) {
            return Optional.empty();
        }
        Stream.concat(Stream.of(NAME), Stream.of(further))
                .forEach(column -> table.require("Keeping IDs unique through a failover", column));
        try {
            sql.execute("SELECT " + expression.get());
            return expression;
        } catch (SQLException e) { // Amazon Aurora has no WAL files, and a proxy or an SQL filter may reject the query
            if (SqlFailureKind.of(e) == SqlFailureKind.LOST_CONNECTION) {
                throw e;
            }
            log.warn(
                    "IDs can repeat after a failover that loses commits, because the database rejects the query that"
                            + " detects a failover: {}. Allow SELECT {}, unless the database replicates synchronously",
                    SqlFailureKind.reason(e),
                    expression.get());
            return Optional.empty();
        }
    }
}
