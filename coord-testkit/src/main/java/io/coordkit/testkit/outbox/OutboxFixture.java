package io.coordkit.testkit.outbox;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.coordkit.config.Settings;
import io.coordkit.outbox.Message;
import io.coordkit.outbox.Outbox;
import io.coordkit.testkit.Patiently;
import io.coordkit.txn.Codec;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.Callable;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;

/**
 * The base class of {@link OutboxContract}, with the methods by which a test supplies its database and its outbox. Each
 * test has destinations and receivers of its own.
 */
public abstract class OutboxFixture {
    static final Duration MAX_WAIT = Duration.ofMinutes(1);

    /** How long a test gives something that must not happen. */
    static final Duration MOMENT = Duration.ofMillis(300);

    /** The name of this test's destination or receiver. */
    final String name = "t" + UUID.randomUUID();

    final List<Message> received = new CopyOnWriteArrayList<>();

    /** Opens at the end of the test. */
    final CountDownLatch end = new CountDownLatch(1);

    private final List<Outbox> outboxes = new ArrayList<>();
    private final List<Connection> connections = new CopyOnWriteArrayList<>();
    private final ExecutorService threads = Executors.newCachedThreadPool();

    /** For subclasses. */
    protected OutboxFixture() {}

    /**
     * Returns a pool of at least ten connections. All tests may share its database. The database's lock timeout must be
     * at least one minute.
     */
    protected abstract DataSource database();

    /** Opens an outbox with the settings that {@code docs/reference/settings.md} lists below {@code coordkit.outbox}. */
    protected abstract Outbox open(Settings settings);

    /** Returns how long a test waits for an event. Tests of broken implementations shorten it. */
    protected Duration patience() {
        return MAX_WAIT;
    }

    @AfterEach
    final void closeAll() throws SQLException {
        end.countDown();
        for (Connection connection : connections) {
            try (connection) {
                connection.rollback();
            }
        }
        outboxes.forEach(Outbox::close);
        threads.shutdownNow();
    }

    /** Opens an outbox that polls and retries quickly, and whose leases do not end. */
    final Outbox outbox(String... keysAndValues) {
        return outbox(database(), keysAndValues);
    }

    final Outbox outbox(DataSource source, String... keysAndValues) {
        Map<String, String> values = new HashMap<>(Map.of(
                "database", "app:db",
                "poll-interval", "PT0.05S",
                "retry-first", "PT0.05S",
                "retry-max", "PT0.2S",
                "lease", "PT1H",
                "call-timeout", "PT1H"));
        for (int i = 0; i < keysAndValues.length; i += 2) {
            values.put(keysAndValues[i], keysAndValues[i + 1]);
        }
        Outbox outbox = open(new Settings("coordkit.outbox.", values).withClients(Map.of("db", source)));
        outboxes.add(outbox);
        return outbox;
    }

    /** Returns a connection with an open transaction, which is closed after the test. */
    final Connection begin() throws SQLException {
        Connection connection = database().getConnection();
        connection.setAutoCommit(false);
        connections.add(connection);
        return connection;
    }

    final String send(Outbox outbox, Connection connection, @Nullable String key, String text) throws SQLException {
        return outbox.send(connection, name, key, Codec.text(), text);
    }

    /** Commits messages in one transaction, and returns the ID of the first. */
    final String commit(Outbox outbox, @Nullable String key, String... texts) throws SQLException {
        return outbox.inTransaction(connection -> {
            List<String> ids = new ArrayList<>();
            for (String text : texts) {
                ids.add(send(outbox, connection, key, text));
            }
            return ids.get(0);
        });
    }

    static String text(Message message) {
        return new String(message.bytes(), UTF_8);
    }

    final List<String> texts() {
        return received.stream().map(OutboxFixture::text).toList();
    }

    final void await(String what, BooleanSupplier condition) {
        Patiently.await(what, patience(), condition);
    }

    final void awaitText(String text) {
        await("the message " + text, () -> texts().contains(text));
    }

    final void awaitEmpty(Outbox outbox) {
        await(
                "an empty outbox",
                () -> outbox.admin().messages(name, null, "", 1).isEmpty());
    }

    final <T> Future<T> aside(Callable<T> task) {
        return threads.submit(task);
    }

    final <T> T result(Future<T> task) throws Exception {
        return task.get(patience().toMillis(), TimeUnit.MILLISECONDS);
    }

    static boolean endsInAMoment(Future<?> task) throws InterruptedException, ExecutionException {
        try {
            task.get(MOMENT.toMillis(), TimeUnit.MILLISECONDS);
            return true;
        } catch (TimeoutException e) {
            return false;
        }
    }

    /** Returns the database as a process sees it that can be cut off from it. */
    final DataSource unless(AtomicBoolean isCutOff) {
        return unless(isCutOff, DataSource.class, database());
    }

    /** Also cuts the connections that the process has kept. */
    private static <T> T unless(AtomicBoolean isCutOff, Class<T> type, T real) {
        return type.cast(Proxy.newProxyInstance(
                OutboxFixture.class.getClassLoader(), new Class<?>[] {type}, (proxy, method, arguments) -> {
                    if (isCutOff.get() && method.getName().matches("getConnection|(prepare|create)Statement")) {
                        throw new SQLException("The test has cut the connection", "08001");
                    }
                    try {
                        Object result = method.invoke(real, arguments);
                        return method.getName().equals("getConnection")
                                ? unless(isCutOff, Connection.class, (Connection) result)
                                : result;
                    } catch (InvocationTargetException e) {
                        throw e.getCause();
                    }
                }));
    }
}
