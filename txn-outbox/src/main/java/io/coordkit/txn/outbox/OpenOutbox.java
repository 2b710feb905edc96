package io.coordkit.txn.outbox;

import io.coordkit.CoordException;
import io.coordkit.id.Uuids;
import io.coordkit.internal.LogContext;
import io.coordkit.internal.sql.Failure;
import io.coordkit.internal.sql.Statements;
import io.coordkit.jdbc.internal.Lane;
import io.coordkit.outbox.Destination;
import io.coordkit.outbox.Inbox;
import io.coordkit.outbox.Outbox;
import io.coordkit.outbox.OutboxAdmin;
import io.coordkit.outbox.internal.MessageLimits;
import io.coordkit.time.Uninterruptibly;
import io.coordkit.txn.TxnException;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** An outbox that is open: it writes messages, and owns a {@link Sender} for each of its destinations. Thread-safe. */
final class OpenOutbox implements Outbox {
    private static final Logger log = LoggerFactory.getLogger(OpenOutbox.class);

    private final OutboxTables tables;
    private final OutboxSql sql;
    private final SenderParts parts;
    private final Transactions transactions;
    private final Duration retention;
    private final Runnable afterClose;
    private final Housekeeping housekeeping;
    private final OutboxAdmin admin;
    private final Uuids ids = new Uuids();
    private final Map<String, Sender> senders = new ConcurrentHashMap<>();
    private final AtomicBoolean isClosed = new AtomicBoolean();

    OpenOutbox(
            OutboxTables tables,
            Lane lane,
            SenderParts parts,
            Transactions transactions,
            Duration retention,
            Runnable afterClose) {
        this.tables = tables;
        this.sql = OutboxSql.of(tables);
        this.parts = parts;
        this.transactions = transactions;
        this.retention = retention;
        this.afterClose = afterClose;
        this.housekeeping = new Housekeeping(lane, tables, retention);
        this.admin = new SqlOutboxAdmin(lane, tables, this::wakeAll);
    }

    void start() {
        housekeeping.start(parts.threads(), admin, senders.keySet(), parts.observer());
    }

    @Override
    public String send(Connection connection, String destination, @Nullable String key, byte[] message)
            throws SQLException {
        MessageLimits.name("destination", destination);
        MessageLimits.bytes("message", message);
        String id = ids.v7().toString();
        Key stored = key == null ? Key.ofKeyless(id) : Key.of(key);
        requireOpen();
        transactions.require(connection, "outbox.send");
        Statements statements = new Statements(connection, tables.dialect());
        try {
            sql.write(statements, id, destination, stored, LogContext.currentTrace(), message);
        } catch (SQLException e) {
            transactions.failed(connection, e);
            throw e;
        }
        if (key != null) {
            housekeeping.keys.rowAdded();
        }
        Sender sender = senders.get(destination);
        if (sender != null) {
            sender.written(stored);
            transactions.afterCommit(() -> sender.wake(stored));
        }
        parts.observer().on(new Events.MessageSent(destination, id));
        return id;
    }

    @Override
    public String send(String destination, @Nullable String key, byte[] message) {
        try {
            Connection connection = transactions
                    .current()
                    .orElseThrow(() -> new IllegalStateException("outbox.send needs a transaction, but this thread has"
                            + " none on the data source of the outbox. Pass a connection, or use outbox.inTransaction"
                            + " or @Transactional"));
            return send(connection, destination, key, message);
        } catch (SQLException e) {
            Failure failure = Failure.of(e);
            CoordException.Kind kind = failure == Failure.LOST_CONNECTION
                    ? CoordException.Kind.UNREACHABLE
                    : failure.remedy().isPresent() ? CoordException.Kind.NOT_CONFIGURED : CoordException.Kind.REFUSED;
            throw new TxnException(
                    kind,
                    "A message to '" + destination + "' could not be written: " + Failure.reason(e)
                            + ". Roll the transaction back",
                    e);
        }
    }

    @Override
    public <T extends @Nullable Object> T inTransaction(Work<T> work) throws SQLException {
        requireOpen();
        return transactions.run(work);
    }

    @Override
    public void wake() {
        boolean isAwake = false;
        for (Sender sender : senders.values()) {
            isAwake |= sender.wakeForWritten();
        }
        if (!isAwake) {
            wakeAll();
        }
    }

    private void wakeAll() {
        senders.values().forEach(sender -> sender.sweepFrom(Key.FIRST));
    }

    @Override
    public void deliverTo(String name, Destination destination) {
        Sender sender = new Sender(MessageLimits.name("destination", name), destination, parts);
        requireOpen();
        if (senders.putIfAbsent(name, sender) != null) {
            throw new IllegalStateException("The outbox already has a destination '" + name + "'");
        }
        if (isClosed.get()) {
            var unused = sender.stop(); // a simultaneous close may have missed it
        }
        sender.start();
    }

    @Override
    public Inbox inbox(String receiver) {
        return new SqlInbox(
                MessageLimits.name("receiver", receiver), tables, transactions, retention, housekeeping.inbox);
    }

    @Override
    public OutboxAdmin admin() {
        return admin;
    }

    private void requireOpen() {
        if (isClosed.get()) {
            throw new IllegalStateException("The outbox is closed");
        }
    }

    @Override
    public void close() {
        if (!isClosed.compareAndSet(false, true)) {
            return;
        }
        housekeeping.stop();
        try {
            Uninterruptibly.get(
                    CompletableFuture.allOf(
                            senders.values().stream().map(Sender::stop).toArray(CompletableFuture<?>[]::new)),
                    Sender.GRACE.multipliedBy(2));
        } catch (TimeoutException | ExecutionException e) {
            log.warn("The outbox is closed, but its database does not answer. Some messages may be delivered again");
        } finally {
            afterClose.run();
        }
    }
}
