package io.coordkit.jdbc.internal.notify;

import io.coordkit.internal.sql.Statements;
import java.sql.SQLException;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Announces one write to other processes, once it has committed. See {@link Hints}. Thread-safe. */
public final class Hint {
    /** Announces nothing. */
    public static final Hint NONE = new Hint(null, "");

    private final @Nullable HintSender sender;
    private final String payload;
    private volatile String transaction = HintSender.COMMITTED;

    Hint(@Nullable HintSender sender, String payload) {
        this.sender = sender;
        this.payload = payload;
    }

    /**
     * As {@link Statements#update}. In a transaction, the statement also returns the ID of that transaction, and the hint
     * follows its commit. In auto-commit mode, only {@link #committed} sends the hint.
     */
    public int update(Statements sql, String statement, @Nullable Object... arguments) throws SQLException {
        if (sender == null || sql.connection().getAutoCommit()) {
            return sql.update(statement, arguments);
        }
        List<String> rows =
                sql.list(row -> row.getString(1), statement + " RETURNING " + HintSender.TRANSACTION_ID, arguments);
        if (!rows.isEmpty()) {
            transaction = rows.get(0);
            sender.sendAfter(transaction, payload);
        }
        return rows.size();
    }

    /** Call this after the commit, if that is seen. The hint then leaves without a pause. Does not block. */
    public void committed() {
        if (sender != null) {
            sender.sendNow(transaction, payload);
        }
    }
}
