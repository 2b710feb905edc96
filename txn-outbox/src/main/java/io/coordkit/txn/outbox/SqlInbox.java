package io.coordkit.txn.outbox;

import io.coordkit.internal.LogText;
import io.coordkit.internal.PurgePace;
import io.coordkit.internal.sql.CountedRows;
import io.coordkit.internal.sql.Failure;
import io.coordkit.internal.sql.Statements;
import io.coordkit.outbox.Inbox;
import io.coordkit.outbox.Outbox;
import io.coordkit.outbox.internal.MessageLimits;
import io.coordkit.txn.Codec;
import java.io.IOException;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.SQLTransactionRollbackException;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * An inbox in a table. A call first inserts its id. The primary key makes a simultaneous call wait, until the
 * transaction of the first call has ended. Each row has its own expiry, so processes may have different retentions.
 *
 * @param pace counts the new rows for the purge
 */
record SqlInbox(String receiver, OutboxTables tables, Transactions transactions, Duration retention, PurgePace pace)
        implements Inbox {
    static final List<String> KEY = List.of("receiver", "id");
    private static final String ONE = " WHERE receiver = ? AND id = ?";

    @SuppressWarnings("ArrayRecordComponent") // never compared
    private record Seen(long times, byte @Nullable [] result) {}

    @Override
    public boolean once(Connection connection, String id, Action work) throws SQLException {
        Statements sql = new Statements(connection, tables.dialect());
        List<Object> key = key(id);
        return earlier(sql, key).isEmpty()
                && first(sql, key, same -> {
                    work.run(same);
                    return true;
                });
    }

    @Override
    public <T> T once(Connection connection, String id, Codec<T> codec, Outbox.Work<T> work) throws SQLException {
        Statements sql = new Statements(connection, tables.dialect());
        List<Object> key = key(id);
        Optional<Seen> earlier = earlier(sql, key);
        if (earlier.isPresent()) {
            return read(earlier.get().result(), id, codec);
        }
        return first(sql, key, same -> {
            T result = Objects.requireNonNull(
                    work.run(same), "The work has returned null. Call once without a codec if it has no result");
            byte[] bytes = MessageLimits.bytes("result", codec.write(result));
            sql.update("UPDATE " + tables.inbox() + " SET result = ?" + ONE, bytes, key);
            return result;
        });
    }

    @Override
    public boolean once(String id, Action work) throws SQLException {
        return inCurrentOrNew(connection -> once(connection, id, work));
    }

    @Override
    public <T> T once(String id, Codec<T> codec, Outbox.Work<T> work) throws SQLException {
        return inCurrentOrNew(connection -> once(connection, id, codec, work));
    }

    private <T> T inCurrentOrNew(Outbox.Work<T> work) throws SQLException {
        Optional<Connection> current = transactions.current();
        return current.isPresent() ? work.run(current.get()) : transactions.run(work);
    }

    private List<Object> key(String id) {
        return List.of(receiver, MessageLimits.text("id", id));
    }

    /** Stores the id, and returns what an earlier call has stored. Empty for the first call. */
    private Optional<Seen> earlier(Statements sql, List<Object> key) throws SQLException {
        transactions.require(sql.connection(), "inbox.once");
        try {
            return store(sql, key);
        } catch (SQLException e) {
            transactions.failed(sql.connection(), e);
            throw e;
        }
    }

    private Optional<Seen> store(Statements sql, List<Object> key) throws SQLException {
        String insert = "INSERT INTO " + tables.inbox() + " (receiver, id, seen, expires_ms) VALUES (?, ?, 1, "
                + sql.dialect().nowMillis() + " + " + retention.toMillis() + ")";
        if (sql.dialect().insertOrCount(sql, new CountedRows(tables.inbox(), KEY, "seen", insert), key, key)) {
            return Optional.empty();
        }
        Seen seen = sql.first(
                        row -> new Seen(row.getLong(1), row.getBytes(2)),
                        "SELECT seen, result FROM " + tables.inbox() + ONE,
                        key)
                .orElseThrow(() -> new SQLTransactionRollbackException(
                        "Inbox '" + receiver + "': another transaction has used this id since this one began. Roll back"
                                + " and repeat",
                        "40001"));
        return seen.times() == 1 ? Optional.empty() : Optional.of(seen);
    }

    /** Runs the work of a first call. If it fails, the id is removed, in case the caller commits nevertheless. */
    private <T> T first(Statements sql, List<Object> key, Outbox.Work<T> work) throws SQLException {
        pace.rowAdded();
        try {
            return work.run(sql.connection());
        } catch (Exception | Error e) { // Kotlin and Lombok also throw undeclared exceptions
            transactions.failed(sql.connection(), e);
            try {
                // After a deadlock, the row is gone. Another transaction may have committed the id since then.
                if (Failure.cause(e)
                        .filter(cause -> sql.dialect().hasRolledBack(cause, sql))
                        .isEmpty()) {
                    sql.update("DELETE FROM " + tables.inbox() + ONE, key);
                }
            } catch (SQLException alsoFailed) { // usually the transaction can only be rolled back
                e.addSuppressed(alsoFailed);
            }
            throw e;
        }
    }

    private <T> T read(byte @Nullable [] result, String id, Codec<T> codec) {
        String what = "Inbox '" + receiver + "': id '" + LogText.brief(id) + "' has taken effect, but ";
        if (result == null) {
            throw new IllegalStateException(what + "without a result. Use another receiver for calls with results");
        }
        try {
            return codec.read(result);
        } catch (IOException e) {
            throw new IllegalStateException(what + "the codec cannot read its stored result", e);
        }
    }
}
