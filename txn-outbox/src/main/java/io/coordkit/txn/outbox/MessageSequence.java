package io.coordkit.txn.outbox;

import io.coordkit.ConfigurationException;
import io.coordkit.internal.sql.ColumnSequence;
import io.coordkit.internal.sql.SqlFailureKind;
import io.coordkit.jdbc.internal.SqlSession;
import java.sql.SQLException;
import java.util.Optional;

/**
 * Checks that each new message gets a greater number than all waiting ones, because the order within a key rests on that.
 * The check throws a {@link ConfigurationException} with the statements that correct the sequence.
 */
final class MessageSequence {
    private MessageSequence() {}

    /** If the account may not read the sequence, an insert that is rolled back shows its position. */
    static void require(SqlSession session, OutboxTables tables) throws SQLException {
        Optional<ColumnSequence> sequence = session.dialect().sequence(session, tables.messages(), "seq");
        sequence.ifPresent(MessageSequence::requireSound);
        Optional<ColumnSequence> hidden = sequence.filter(each -> each.position() == ColumnSequence.Position.HIDDEN);
        if (hidden.isPresent() && !isAhead(session, OutboxSql.of(tables))) {
            requireSound(hidden.get().behind());
        }
    }

    private static boolean isAhead(SqlSession session, OutboxSql sql) throws SQLException {
        long newest = session.one(row -> row.getLong(1), "SELECT MAX(seq) FROM " + sql.messages);
        if (newest == 0) {
            return true;
        }
        try {
            return session.inTransaction(() -> {
                long next = sql.insertEmpty(session);
                session.rollback();
                return next > newest;
            });
        } catch (SQLException e) {
            if (SqlFailureKind.of(e) != SqlFailureKind.DUPLICATE_KEY) {
                throw e;
            }
            return false;
        }
    }

    private static void requireSound(ColumnSequence sequence) {
        Optional<String> problem = sequence.problem("New messages could overtake older ones with the same key");
        if (problem.isPresent()) {
            throw new ConfigurationException(problem.get());
        }
    }
}
