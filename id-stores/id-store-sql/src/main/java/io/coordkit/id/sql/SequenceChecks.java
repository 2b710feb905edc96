package io.coordkit.id.sql;

import io.coordkit.CoordException.Kind;
import io.coordkit.id.IdUnavailableException;
import io.coordkit.internal.sql.ColumnSequence;
import io.coordkit.internal.sql.QualifiedTable;
import io.coordkit.internal.sql.Statements;
import java.sql.SQLException;
import java.util.Optional;

/**
 * Rejects a tag if a sequence of its tables is faulty. The other tags keep working. All methods only read, and throw an
 * {@link IdUnavailableException} with the statements that correct the sequence.
 */
final class SequenceChecks {
    private SequenceChecks() {}

    /** Throws if the sequence has a fault that can be read. */
    static void require(Statements sql, String tag, QualifiedTable table, String column, String harm)
            throws SQLException {
        refuse(tag, sql.dialect().sequence(sql, table, column), harm);
    }

    /** Called after an insert got a number that is not new. Returns only if the column has no sequence to blame. */
    static void refuseAsBehind(Statements sql, String tag, QualifiedTable table, String column, String harm)
            throws SQLException {
        refuse(tag, sql.dialect().sequence(sql, table, column).map(ColumnSequence::behind), harm);
    }

    /** Called if the row of a new tag has a duplicate key, although no row has that tag. */
    static void refuseNewTag(Statements sql, String tag, QualifiedTable table) throws SQLException {
        refuseAsBehind(sql, tag, table, "id", "So the row of a new tag cannot be inserted");
    }

    private static void refuse(String tag, Optional<ColumnSequence> sequence, String harm) {
        Optional<String> problem = sequence.flatMap(each -> each.problem(harm));
        if (problem.isPresent()) {
            throw new IdUnavailableException(Kind.NOT_CONFIGURED, tag, problem.get(), null);
        }
    }
}
