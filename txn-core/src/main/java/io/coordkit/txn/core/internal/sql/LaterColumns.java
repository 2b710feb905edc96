package io.coordkit.txn.core.internal.sql;

import io.coordkit.internal.sql.Dialect;
import io.coordkit.internal.sql.QualifiedTable;
import io.coordkit.internal.sql.SqlFailureKind;
import io.coordkit.internal.sql.Statements;
import io.coordkit.internal.sql.TableCatalog;
import io.coordkit.jdbc.internal.SqlRetryPolicy;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/** Adds the columns that a table of an earlier release lacks, if the database can do that in one atomic step. */
public final class LaterColumns {
    private static final SqlRetryPolicy WHILE_IN_USE =
            SqlRetryPolicy.afterContention(Duration.ZERO).atLeast(3);

    /**
     * Columns that could not be added.
     *
     * @param statement what an administrator must run
     */
    public record Missing(String reason, String statement) {}

    private LaterColumns() {}

    /**
     * Adds the columns of the table's script that the table does not have. While transactions use the table, this
     * waits, and other statements on the table may wait too: for 3 s at most.
     *
     * @param owner a class in the package that contains the table's script
     * @return empty if the table has all columns now
     */
    public static Optional<Missing> add(Statements sql, QualifiedTable table, Class<?> owner) throws SQLException {
        List<String> change =
                TableCatalog.missingColumns(sql, table, owner).stream().toList();
        if (change.isEmpty()) {
            return Optional.empty();
        }
        Dialect dialect = sql.dialect();
        try {
            return WHILE_IN_USE.run(attempt -> {
                dialect.alterInPlace(sql, dialect.alterTable(table.qualified(), change));
                return Optional.empty();
            });
        } catch (SQLException e) {
            return TableCatalog.missingColumns(
                            sql, table, owner) // another process may have added them at the same time
                    .map(still -> new Missing(SqlFailureKind.reason(e), dialect.alterTable(table.shown(), change)));
        }
    }
}
