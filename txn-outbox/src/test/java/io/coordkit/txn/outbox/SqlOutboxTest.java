package io.coordkit.txn.outbox;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.zaxxer.hikari.HikariDataSource;
import io.coordkit.ConfigurationException;
import io.coordkit.Coordkit;
import io.coordkit.CoordkitConfig;
import io.coordkit.internal.logging.LogContext;
import io.coordkit.internal.sql.Statements;
import io.coordkit.observe.CoordEvent;
import io.coordkit.outbox.Destination;
import io.coordkit.outbox.Message;
import io.coordkit.outbox.Outbox;
import io.coordkit.outbox.OutboxEvent;
import io.coordkit.testkit.Patiently;
import io.coordkit.testkit.TestSize;
import java.io.IOException;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What the contract leaves open: settings, events, traces, the purge of keys, and costs. */
class SqlOutboxTest {
    private static final Duration MAX_WAIT = Duration.ofMinutes(1);
    private static final String TRACE = "00-0af7651916cd43dd8448eb211c80319c-b7ad6b7169203331-01";

    private final List<Message> received = new CopyOnWriteArrayList<>();

    @Test
    void fromSettings_deliversWithTraceAndEvents_andPurgesItsKeys() throws Exception {
        String url = Database.H2.create();
        List<CoordEvent> events = new CopyOnWriteArrayList<>();
        List<String> traces = new CopyOnWriteArrayList<>();
        Destination flaky = message -> {
            if (message.attempt() == 1) {
                throw new IOException("down");
            }
            traces.addAll(List.of(message.traceparent(), LogContext.currentTrace()));
        };
        CoordkitConfig config = CoordkitConfig.fromMap(Map.of(
                        "coordkit.outbox.database", url,
                        "coordkit.outbox.retry-first", "PT0.01S",
                        "coordkit.outbox.inbox-retention", "PT1S",
                        "coordkit.outbox.destinations.mail", "app:mailer"))
                .withClients(Map.of("mailer", flaky));
        try (Coordkit kit = Coordkit.open(config, events::add);
                HikariDataSource pool = Database.pool(url, any -> {})) {
            new LogContext("request", TRACE)
                    .run(() -> assertThatCode(() -> kit.inbox("shop")
                                    .once("order-1", connection -> kit.outbox().send("mail", "ann", new byte[1])))
                            .doesNotThrowAnyException());
            Patiently.await(
                    "all events",
                    MAX_WAIT,
                    () -> Stream.of(
                                    OutboxEvent.Sent.class,
                                    OutboxEvent.Failed.class,
                                    OutboxEvent.Delivered.class,
                                    OutboxEvent.BacklogMeasured.class)
                            .allMatch(kind -> events.stream().anyMatch(kind::isInstance)));
            assertThat(traces).containsExactly(TRACE, TRACE);
            Patiently.await(
                    "the purge", MAX_WAIT, () -> Database.run(pool, "SELECT COUNT(*) FROM coordkit_outbox_key") == 0);
        }
    }

    @ParameterizedTest
    @CsvSource({"lease, PT0.1S, lease must be", "laese, PT5S, did you mean", "destinations.mail, smtp://mail, 'smtp'"})
    void wrongSetting_isNamed(String key, String value, String hint) {
        Map<String, String> settings =
                Map.of("coordkit.outbox.database", Database.H2.create(), "coordkit.outbox." + key, value);
        assertThatThrownBy(() -> Coordkit.open(CoordkitConfig.fromMap(settings)))
                .isInstanceOf(ConfigurationException.class)
                .hasMessageContaining(hint);
    }

    @Test
    void adminForTools_createsNoTable() {
        try (HikariDataSource pool = Database.pool(Database.H2.create(), any -> {})) {
            assertThatThrownBy(() -> SqlOutbox.builder(pool).openAdmin()).hasMessageContaining("does not exist");
            SqlOutbox.builder(pool).open().close();
            assertThat(SqlOutbox.builder(pool).openAdmin().backlogs()).isEmpty();
        }
    }

    @Test
    void aCommitAmongManyBlockedKeys_costsTheSenderThreeStatements() throws Exception {
        AtomicInteger statements = new AtomicInteger();
        try (HikariDataSource pool = Database.pool(Database.H2.create(), any -> {});
                Outbox outbox = SqlOutbox.builder(Proxies.preparing(pool, sql -> {
                            statements.addAndGet(sql.matches("(SELECT seq|UPDATE|DELETE).*_outbox .*") ? 1 : 0);
                            return sql;
                        }))
                        .pollInterval(Duration.ofDays(1))
                        .open()) {
            Database.run(
                    pool,
                    "INSERT INTO coordkit_outbox (id, destination, message_key, created_ms, failures, due_ms, body_size,"
                            + " body) SELECT X, 'mail', STRINGTOUTF8('k' || X), 0, 1, 9e15, 0, X''"
                            + " FROM SYSTEM_RANGE(1, 5000)");
            outbox.inTransaction(connection -> outbox.send("mail", "the last key", new byte[1]));
            outbox.deliverTo("mail", received::add);
            List<Integer> costs = new ArrayList<>();
            for (int i = 0; i <= 5; i++) {
                Patiently.await(
                        "the delivery",
                        MAX_WAIT,
                        () -> Database.run(pool, "SELECT COUNT(*) FROM coordkit_outbox") == 5000);
                costs.add(statements.getAndSet(0));
                String key = "k" + i + " is free";
                outbox.inTransaction(connection -> outbox.send("mail", key, new byte[1]));
            }
            // On an overloaded machine, a sender may give a claim back.
            assertThat(costs.subList(1, costs.size())).contains(3).allMatch(cost -> cost < 15);
        }
    }

    @Test
    @Tag("soak")
    void moreKeysInOneCommitThanASenderRemembers_needNoPoll() throws Exception {
        AtomicInteger delivered = new AtomicInteger();
        int keys = 2 * MessageSender.MAX_WOKEN + 100;
        try (Outbox outbox = SqlOutbox.builder(Database.H2.shared())
                .pollInterval(Duration.ofDays(1))
                .open()) {
            outbox.deliverTo("many", message -> delivered.incrementAndGet());
            outbox.inTransaction(connection -> outbox.send("many", null, new byte[0]));
            Patiently.await("the only poll", MAX_WAIT, () -> delivered.get() == 1);
            outbox.inTransaction(connection -> IntStream.range(0, keys)
                    .mapToObj(i -> outbox.send("many", null, new byte[0]))
                    .toList());
            Patiently.await("all messages", MAX_WAIT, () -> delivered.get() > keys);
        }
    }

    @Test
    void swallowedFailureOnPostgreSql_isNotReportedAsACommit() {
        try (Outbox outbox = SqlOutbox.builder(Database.POSTGRESQL.shared()).open()) {
            assertThatThrownBy(() -> outbox.inTransaction(connection -> {
                        String id = outbox.send("lost", null, new byte[1]);
                        assertThatThrownBy(() -> Statements.on(connection).execute("SELECT 1 / 0"))
                                .isInstanceOf(SQLException.class);
                        return id;
                    }))
                    .isInstanceOf(SQLException.class);
        }
    }

    /** H2 can damage a row in a file when a transaction rolls back while another one waits for that row. */
    @Test
    void rollbacksOfAContendedKeyInAnH2File_loseNothing(@TempDir Path folder) throws Exception {
        String url = "jdbc:h2:" + folder.resolve("db") + ";WRITE_DELAY=0;LOCK_TIMEOUT=60000";
        int ids = TestSize.of(25, 500);
        ExecutorService threads = Executors.newFixedThreadPool(4);
        try (HikariDataSource pool = Database.pool(url, any -> {});
                Outbox outbox = SqlOutbox.builder(pool).open()) {
            List<Callable<Boolean>> writes = new ArrayList<>();
            for (int i = 0; i < 4 * ids; i++) {
                String id = Integer.toString(i / 4);
                boolean commits = i % 2 == 1;
                writes.add(() -> {
                    try (Connection connection = pool.getConnection()) {
                        connection.setAutoCommit(false);
                        outbox.inbox("shop").once(connection, id, same -> outbox.send(same, "mail", "k", new byte[1]));
                        if (commits) {
                            connection.commit();
                        } else {
                            connection.rollback();
                        }
                        return commits;
                    }
                });
            }
            for (Future<Boolean> write : threads.invokeAll(writes)) {
                write.get();
            }
            assertThat(outbox.admin().messages("mail", "k", "", 1_000)).hasSize(ids);
        } finally {
            threads.shutdownNow();
        }
    }
}
