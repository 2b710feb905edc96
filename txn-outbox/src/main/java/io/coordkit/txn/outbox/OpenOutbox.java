package io.coordkit.txn.outbox;

import io.coordkit.ConfigurationException;
import io.coordkit.CoordException;
import io.coordkit.id.Uuids;
import io.coordkit.internal.WorkGate;
import io.coordkit.internal.concurrent.SharedPoll;
import io.coordkit.internal.concurrent.Uninterruptibly;
import io.coordkit.internal.health.HealthSource;
import io.coordkit.internal.logging.LogContext;
import io.coordkit.internal.sql.SqlFailureKind;
import io.coordkit.jdbc.internal.SqlExecutor;
import io.coordkit.jdbc.internal.claims.ServiceClaims;
import io.coordkit.jdbc.internal.notify.Hint;
import io.coordkit.jdbc.internal.notify.Hints;
import io.coordkit.jdbc.internal.runner.LocalTransaction;
import io.coordkit.jdbc.internal.runner.UserCodeRunner;
import io.coordkit.outbox.Destination;
import io.coordkit.outbox.Inbox;
import io.coordkit.outbox.MessageWriter;
import io.coordkit.outbox.Outbox;
import io.coordkit.outbox.OutboxAdmin;
import io.coordkit.outbox.internal.ApplicationInbox;
import io.coordkit.outbox.internal.MessageHeaders;
import io.coordkit.outbox.internal.MessageLimits;
import io.coordkit.txn.TxnException;
import io.coordkit.txn.outbox.internal.ManagedDestination;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * An outbox that is open: it writes messages, and owns a {@link MessageSender} for each of its destinations.
 * Thread-safe.
 */
final class OpenOutbox implements Outbox, ApplicationInbox, WorkGate.Owner, HealthSource {
    private static final Logger log = LoggerFactory.getLogger(OpenOutbox.class);

    private final OutboxTables tables;
    private final OutboxSql sql;
    private final SenderParts parts;
    private final ServiceClaims claims;
    private final OutboxTransactions transactions;
    private final Hints hints;
    private final Duration retention;
    private final Runnable afterClose;
    private final OutboxCleanup cleanup;
    private final OutboxAdmin admin;
    private final Uuids ids = new Uuids();
    private final Map<String, MessageSender> senders = new ConcurrentHashMap<>();
    private final SharedPoll poll = new SharedPoll(System::nanoTime);
    private final Queue<Runnable> detachments = new ConcurrentLinkedQueue<>();
    private final Map<String, HealthSource> checkedDestinations = new ConcurrentHashMap<>();
    private final AtomicBoolean isClosed = new AtomicBoolean();

    OpenOutbox(
            OutboxTables tables,
            SqlExecutor executor,
            SenderParts parts,
            ServiceClaims claims,
            OutboxTransactions transactions,
            Hints hints,
            Duration retention,
            Runnable afterClose) {
        this.tables = tables;
        this.sql = OutboxSql.of(tables);
        this.parts = parts;
        this.claims = claims;
        this.transactions = transactions;
        this.hints = hints;
        this.retention = retention;
        this.afterClose = afterClose;
        this.admin = new SqlOutboxAdmin(executor, tables, this::wakeAll);
        this.cleanup = new OutboxCleanup(executor, tables, retention, parts, admin, senders.keySet());
    }

    void start() {
        cleanup.start();
    }

    @Override
    public List<String> problems() {
        return checkedDestinations.entrySet().stream()
                .flatMap(each ->
                        each.getValue().problems().stream().map(text -> "Destination '" + each.getKey() + "': " + text))
                .toList();
    }

    @Override
    public String send(Connection connection, String destination, @Nullable String key, byte[] message)
            throws SQLException {
        return write(connection, destination, key, "", message);
    }

    @Override
    public String send(String destination, @Nullable String key, byte[] message) {
        return write(destination, key, "", message);
    }

    @Override
    public MessageWriter withHeaders(Map<String, String> headers) {
        String encoded = MessageHeaders.encode(MessageHeaders.checked(headers));
        if (!encoded.isEmpty()) {
            tables.headers().require();
        }
        return new MessageWriter() {
            @Override
            public String send(Connection connection, String destination, @Nullable String key, byte[] message)
                    throws SQLException {
                return write(connection, destination, key, encoded, message);
            }

            @Override
            public String send(String destination, @Nullable String key, byte[] message) {
                return write(destination, key, encoded, message);
            }
        };
    }

    private String write(
            Connection connection, String destination, @Nullable String key, String headers, byte[] message)
            throws SQLException {
        MessageLimits.name("destination", destination);
        MessageLimits.content(message);
        String id = ids.v7().toString();
        MessageKey stored = key == null ? MessageKey.ofKeyless(id) : MessageKey.of(key);
        requireOpen();
        MessageSender sender = senders.get(destination);
        Hint hint = sender != null && parts.isRunning() ? Hint.NONE : hints.forQueue(destination);
        transactions.callers().store(connection, "outbox.send", statements -> {
            sql.write(statements, id, destination, stored, LogContext.currentTrace(), headers, message, hint);
            return id;
        });
        parts.gate().markAwaited();
        if (key != null) {
            cleanup.keys.added(1);
        }
        if (hint != Hint.NONE) {
            transactions.callers().afterCommit(connection, hint::committed);
        }
        if (sender != null) {
            sender.written(stored);
            transactions.callers().afterCommit(connection, () -> sender.wake(stored));
        }
        parts.observer().on(new OutboxEvents.MessageSent(destination, id));
        return id;
    }

    private String write(String destination, @Nullable String key, String headers, byte[] message) {
        try {
            Optional<Connection> open = transactions.callers().current();
            if (open.isPresent()) {
                return write(open.get(), destination, key, headers, message);
            }
            if (transactions.callers().hasEnded()) {
                requireOpen();
                return transactions.run(
                        "outbox.send", local -> write(local.connection(), destination, key, headers, message));
            }
            throw new IllegalStateException("outbox.send needs a transaction, but this thread has"
                    + " none on the data source of the outbox. Pass a connection, or use outbox.inTransaction"
                    + " or @Transactional with a transaction manager of that data source. With"
                    + " spring.kafka.producer.transaction-id-prefix, Spring Boot may create only Kafka's manager."
                    + " Then define one for the data source, and name it in @Transactional. With JTA, give"
                    + " Coordkit Jta.dataSource(pool, transactionManager)");
        } catch (SQLException e) {
            SqlFailureKind failure = SqlFailureKind.of(e);
            CoordException.Kind kind = failure == SqlFailureKind.LOST_CONNECTION
                    ? CoordException.Kind.UNREACHABLE
                    : failure.remedy().isPresent() ? CoordException.Kind.NOT_CONFIGURED : CoordException.Kind.REFUSED;
            throw new TxnException(
                    kind,
                    "A message to '" + destination + "' could not be written: " + SqlFailureKind.reason(e)
                            + ". Roll the transaction back",
                    e);
        }
    }

    @Override
    public <T extends @Nullable Object> T inTransaction(Work<T> work) throws SQLException {
        requireOpen();
        Connection open = transactions.callers().writing().orElse(null);
        if (open != null) {
            return transactions.callers().lend(open, "outbox.inTransaction", local -> work.run(local.connection()));
        }
        return transactions.run("outbox.inTransaction", new UserCodeRunner.Work<T>() {
            @Override
            public T run(LocalTransaction local) throws SQLException {
                local.allowImplicitCommits();
                return work.run(local.connection());
            }

            @Override
            public boolean isOfCaller() {
                return true;
            }
        });
    }

    @Override
    public void wake() {
        boolean isAwake = false;
        for (MessageSender sender : senders.values()) {
            isAwake |= sender.wakeForWritten();
        }
        if (!isAwake) {
            wakeAll();
        }
    }

    private void wakeAll() {
        senders.values().forEach(sender -> sender.sweepFrom(MessageKey.FIRST));
    }

    @Override
    public void deliverTo(String name, Destination destination) {
        MessageSender sender =
                new MessageSender(MessageLimits.name("destination", name), destination, parts, () -> idleTime(name));
        parts.framework().requireSynchronous("Destination '" + name + "'", destination, Destination.class);
        requireOpen();
        claims.claim(List.of(name));
        if (senders.putIfAbsent(name, sender) != null) {
            throw new IllegalStateException("The outbox already has a destination '" + name + "'");
        }
        if (destination instanceof HealthSource checked) {
            checkedDestinations.put(name, checked);
        }
        if (destination instanceof ManagedDestination managed) {
            detachments.add(managed.attach(parts.lease()));
        }
        if (isClosed.get()) {
            var _ = sender.stop(); // a simultaneous close may have missed it
            detach();
        }
        sender.start();
        hints.listen(name, sender::hinted);
    }

    private Duration idleTime(String destination) {
        return poll.idleTime(
                destination,
                parts.pollInterval(),
                () -> parts.claims().withoutMessages(List.copyOf(senders.keySet()))::contains);
    }

    @Override
    public Inbox inbox(String receiver) {
        return new SqlInbox(MessageLimits.name("receiver", receiver), tables, transactions, retention, cleanup.inbox);
    }

    @Override
    public Inbox inboxOfApplication(String name) {
        Inbox inbox = inbox(name);
        String anyId = "SELECT 1 FROM " + tables.inbox() + " WHERE receiver = ? LIMIT 1";
        Optional<String> earlier = claims.claimReceiver(
                name,
                (session, receiver) ->
                        session.first(row -> true, anyId, receiver).isPresent());
        if (earlier.isPresent()) {
            throw new ConfigurationException("The application '" + name + "' has an empty inbox, but its service has"
                    + " stored message IDs as '" + earlier.get() + "'. Duplicates of those messages would take effect"
                    + " again. If you have renamed the application, define a bean of type Inbox with outbox.inbox(\""
                    + earlier.get() + "\"). If it is another application, give it a coordkit.name of its own");
        }
        return inbox;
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
    public WorkGate gate() {
        return parts.gate();
    }

    @Override
    public void close() {
        parts.gate().close();
        transactions.gate().close(); // later, because deliveries may begin transactions on any thread
        if (!isClosed.compareAndSet(false, true)) {
            return;
        }
        cleanup.stop();
        try {
            Uninterruptibly.get(
                    CompletableFuture.allOf(
                            senders.values().stream().map(MessageSender::stop).toArray(CompletableFuture<?>[]::new)),
                    WorkGate.GRACE);
        } catch (TimeoutException | ExecutionException e) {
            log.warn("The outbox is closed, but its database does not answer. Some messages may be delivered again");
        } finally {
            detach();
            hints.close();
            afterClose.run();
        }
    }

    private void detach() {
        Stream.generate(detachments::poll).takeWhile(Objects::nonNull).forEach(Runnable::run);
    }
}
