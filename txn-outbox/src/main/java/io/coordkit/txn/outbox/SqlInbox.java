package io.coordkit.txn.outbox;

import io.coordkit.internal.logging.LogText;
import io.coordkit.jdbc.internal.background.Purge;
import io.coordkit.jdbc.internal.runner.UserCodeRunner;
import io.coordkit.outbox.Inbox;
import io.coordkit.outbox.Outbox;
import io.coordkit.outbox.internal.MessageLimits;
import io.coordkit.txn.Codec;
import io.coordkit.txn.internal.PayloadChecks;
import java.io.IOException;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * An inbox in a table. A call first inserts its ID. The primary key makes a simultaneous call wait, until the
 * transaction of the first call has ended. Each row has its own expiry, so processes may have different retentions.
 *
 * @param purge is told of each new row
 */
record SqlInbox(String receiver, OutboxTables tables, OutboxTransactions transactions, Duration retention, Purge purge)
        implements Inbox {
    static final List<String> KEY = List.of("receiver", "id");
    private static final String CALL = "inbox.once";

    @Override
    public boolean once(Connection connection, String id, Action work) throws SQLException {
        return run(Optional.of(connection), id, withoutResult(work), stored -> false);
    }

    @Override
    public <T> T once(Connection connection, String id, Codec<T> codec, Outbox.Work<T> work) throws SQLException {
        return run(Optional.of(connection), id, withResult(codec, work), stored -> read(stored.result(), id, codec));
    }

    @Override
    public boolean once(String id, Action work) throws SQLException {
        return run(transactions.callers().current(), id, withoutResult(work), stored -> false);
    }

    @Override
    public <T> T once(String id, Codec<T> codec, Outbox.Work<T> work) throws SQLException {
        return run(
                transactions.callers().current(),
                id,
                withResult(codec, work),
                stored -> read(stored.result(), id, codec));
    }

    /** The work of the first call with an ID. */
    @FunctionalInterface
    private interface First<T> {
        T run(InboxRow row, Connection connection) throws SQLException;
    }

    private static First<Boolean> withoutResult(Action work) {
        return (row, connection) -> {
            work.run(connection);
            return true;
        };
    }

    private static <T> First<T> withResult(Codec<T> codec, Outbox.Work<T> work) {
        return (row, connection) -> {
            T result = Objects.requireNonNull(
                    work.run(connection), "The work has returned null. Call once without a codec if it has no result");
            row.storeResult(MessageLimits.bytes("result", PayloadChecks.writeReadable(codec, result)));
            return result;
        };
    }

    /** @param open the connection of the caller's transaction; empty for a new transaction */
    private <T> T run(Optional<Connection> open, String id, First<T> first, Function<InboxRow.Seen, T> duplicate)
            throws SQLException {
        List<Object> key = List.of(receiver, MessageLimits.text("id", id));
        UserCodeRunner.Work<Supplier<T>> work = local -> {
            InboxRow row = new InboxRow(local, tables.inbox(), key, id, open.isEmpty());
            Optional<InboxRow.Seen> earlier = row.insert(retention);
            if (earlier.isPresent()) {
                return () -> {
                    row.requireComplete(earlier.get());
                    return duplicate.apply(earlier.get());
                };
            }
            purge.added(1);
            T result = row.guard(connection -> first.run(row, connection));
            return () -> result;
        };
        // In a new transaction, a duplicate fails only after the commit. A rollback would let its ID expire.
        return open.isPresent()
                ? transactions
                        .callers()
                        .join(open.get(), CALL, local -> work.run(local).get())
                : transactions.run(CALL, work).get();
    }

    private <T> T read(byte @Nullable [] result, String id, Codec<T> codec) {
        String what =
                "Inbox '" + receiver + "': id '" + LogText.brief(LogText.excerpt(id)) + "' has taken effect, but ";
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
