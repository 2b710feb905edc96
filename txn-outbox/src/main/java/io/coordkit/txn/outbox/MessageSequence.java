package io.coordkit.txn.outbox;

import io.coordkit.ConfigurationException;
import io.coordkit.internal.sql.Failure;
import io.coordkit.internal.sql.Sequence;
import io.coordkit.jdbc.internal.Session;
import java.sql.SQLException;
import java.util.Optional;

/**
 * Checks that each new message gets a greater number than all waiting ones, because the order within a key rests on that.
 * The check throws a {@link ConfigurationException} with the statements that correct the sequence.
 */
final class MessageSequence {
    private MessageSequence() {}

    /** If the account may not read the sequence, an insert that is rolled back shows its position. */
    static void require(Session session, OutboxTables tables) throws SQLException {
        Optional<Sequence> sequence = session.dialect().sequence(session, tables.messages(), "seq");
        sequence.ifPresent(MessageSequence::requireSound);
        Optional<Sequence> hidden = sequence.filter(each -> each.position() == Sequence.Position.HIDDEN);
        if (hidden.isPresent() && !isAhead(session, OutboxSql.of(tables))) {
            requireSound(hidden.get().behind());
        }
    }

    private static boolean isAhead(Session session, OutboxSql sql) throws SQLException {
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
            if (Failure.of(e) != Failure.DUPLICATE_KEY) {
                throw e;
            }
            return false;
        }
    }

    private static void requireSound(Sequence sequence) {
        Optional<String> trouble = sequence.trouble("New messages could overtake older ones with the same key");
        if (trouble.isPresent()) {
            throw new ConfigurationException(trouble.get());
        }
    }
}
