package io.coordkit.txn.core.internal.sql;

import io.coordkit.internal.sql.QualifiedTable;
import io.coordkit.internal.sql.Statements;
import io.coordkit.txn.spi.TxnFacts;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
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

    private FactColumns() {}

    /**
     * Adds the columns if the table does not have them; see {@link LaterColumns#add}.
     *
     * @param owner a class in the package that contains the table's script
     * @return whether the table has the columns. If not, a warning says what to do
     */
    public static boolean ensure(Statements sql, QualifiedTable table, Class<?> owner) throws SQLException {
        Optional<LaterColumns.Missing> missing = LaterColumns.add(sql, table, owner);
        missing.ifPresent(columns -> logger.warn(
                "The transaction log's table lacks the columns {}. Transactions are logged without these facts."
                        + " They could not be added: {}. Run this statement, then restart: {}",
                NAMES,
                columns.reason(),
                columns.statement()));
        return missing.isEmpty();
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
