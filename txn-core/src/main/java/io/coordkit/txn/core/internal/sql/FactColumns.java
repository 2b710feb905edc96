package io.coordkit.txn.core.internal.sql;

import io.coordkit.internal.sql.Dialect;
import io.coordkit.internal.sql.Failure;
import io.coordkit.internal.sql.Statements;
import io.coordkit.internal.sql.Table;
import io.coordkit.internal.sql.Tables;
import io.coordkit.jdbc.internal.Repeats;
import io.coordkit.txn.spi.TxnFacts;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The columns for {@link TxnFacts} in the transaction log's table. Tables of the first release do not have these
 * columns. Processes of the first release can also use a table that has them, because their statements name the columns
 * that they need.
 *
 * <p>The columns are added at the start if the database can do that in one atomic step. Otherwise an administrator has
 * to add them.
 */
public final class FactColumns {
    private static final Logger logger = LoggerFactory.getLogger(FactColumns.class);

    static final String NAMES = "kind, abort_code, abort_participant, traceparent";

    private static final Repeats WHILE_IN_USE =
            Repeats.afterContention(Duration.ZERO).atLeast(3);

    private FactColumns() {}

    /**
     * Adds the columns if the table does not have them. While transactions use the table, this waits, and other
     * statements on the table may wait too: for 3 s at most.
     *
     * @param owner a class in the package that contains the table's script
     * @return whether the table has the columns. If not, a warning says what to do
     */
    public static boolean ensure(Statements sql, Table table, Class<?> owner) throws SQLException {
        List<String> change = Tables.missingColumns(sql, table, owner).stream().toList();
        if (change.isEmpty()) {
            return true;
        }
        Dialect dialect = sql.dialect();
        try {
            return WHILE_IN_USE.run(attempt -> {
                dialect.alterInPlace(sql, dialect.alterTable(table.qualified(), change));
                return true;
            });
        } catch (SQLException e) {
            if (Tables.missingColumns(sql, table, owner).isEmpty()) {
                return true; // another process has added them at the same time
            }
            logger.warn(
                    "The transaction log's table lacks the columns {}. Transactions are logged without these facts."
                            + " They could not be added: {}. Run this statement, then restart: {}",
                    NAMES,
                    Failure.reason(e),
                    dialect.alterTable(table.shown(), change));
            return false;
        }
    }

    /** Reads the facts from a row of the log's table. */
    static TxnFacts read(ResultSet rows) throws SQLException {
        return TxnFacts.ofStored(
                text(rows.getString("kind")),
                text(rows.getString("abort_code")),
                text(rows.getString("abort_participant")),
                text(rows.getString("traceparent")));
    }

    private static String text(@Nullable String stored) {
        return stored == null ? "" : stored;
    }

    /** Returns the values for the columns, in the order of {@link #NAMES}. An empty text is stored as NULL. */
    static List<@Nullable String> values(TxnFacts facts) {
        List<@Nullable String> values = new ArrayList<>();
        for (String text :
                List.of(facts.kind(), facts.storedAbortCode(), facts.abortParticipant(), facts.traceparent())) {
            values.add(text.isEmpty() ? null : text);
        }
        return values;
    }
}
