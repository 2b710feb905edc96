package io.coordkit.kafka;

import static org.assertj.core.api.Assertions.assertThat;

import io.coordkit.Coordkit;
import io.coordkit.internal.sql.Statements;
import io.coordkit.outbox.Inbox;
import io.coordkit.outbox.Outbox;
import io.coordkit.testkit.ChildJvm;
import io.coordkit.testkit.Patiently;
import io.coordkit.testkit.TestSize;
import io.coordkit.txn.Codec;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.UUID;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Stream;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.jdbi.v3.core.Jdbi;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Writers commit and roll back without a break, while the broker and the senders are paused and killed. */
class KafkaFaultsTest extends OnBroker {
    private static final int KEYS = 50;
    private static final int WRITERS = 4;
    private static final String TOPIC = "faults";
    private static final String WAITING = "(SELECT COUNT(*) FROM coordkit_outbox)";
    private static final String WRITTEN = "(SELECT SUM(written) FROM counter)";

    private final AtomicBoolean isWriting = new AtomicBoolean(true);
    private final List<ChildJvm> senders = new ArrayList<>();

    @Test
    @Timeout(value = 30, unit = TimeUnit.MINUTES)
    void nothingIsLost_noRollbackArrives_keysKeepTheirOrder_andEachEffectHappensOnce() throws Exception {
        createTopic(TOPIC, Map.of());
        Jdbi.create(pool)
                .useHandle(sql -> sql.execute(
                        "CREATE TABLE counter AS SELECT k::text, 0 AS written, 0 AS applied FROM generate_series(1, "
                                + KEYS + ") k"));
        Random random = new Random(TestSize.seed(KafkaFaultsTest.class));
        ExecutorService writers = Executors.newFixedThreadPool(WRITERS);
        try (Coordkit kit = Coordkit.on(pool).open()) {
            Outbox outbox = kit.outbox();
            List<Future<Boolean>> writes = Stream.generate(() -> writers.submit(() -> write(outbox, random)))
                    .limit(WRITERS)
                    .toList();
            for (int round = 0; round < TestSize.of(1, 5); round++) {
                causeFaults();
            }
            isWriting.set(false);
            for (Future<Boolean> write : writes) {
                write.get();
            }
            awaitEmptyOutbox();
            apply(kit.inbox("test"), records(TOPIC));

            senders.get(0).tell("return from main");
            assertThat(senders.get(0).waitFor(PATIENCE))
                    .as("an exit without close")
                    .hasValue(0);
        } finally {
            isWriting.set(false);
            writers.shutdown();
            senders.forEach(ChildJvm::close);
        }
    }

    private void causeFaults() throws IOException {
        replaceSenders(1);
        awaitProgress();

        // The broker reads the expired records from its sockets afterwards, so they are duplicates.
        broker.process().pause();
        awaitMessages("failures > 0");
        broker.process().resume();
        awaitProgress();

        // The sender dies with records in its buffer, and the broker with records in its sockets.
        broker.process().pause();
        awaitMessages("claim IS NOT NULL");
        replaceSenders(2);
        broker.restart();
        awaitProgress();

        senders.remove(0).kill9();
        awaitProgress();
        broker.restart();
        awaitProgress();
    }

    private void replaceSenders(int count) throws IOException {
        senders.forEach(ChildJvm::kill9);
        senders.clear();
        Path config = Files.writeString(
                folder.resolve("producer.properties"), "request.timeout.ms=2000\ndelivery.timeout.ms=4000");
        String uri = "kafka://" + broker.address() + "/" + TOPIC + "?config=" + config;
        while (senders.size() < count) {
            senders.add(ChildJvm.startOn(
                    System.getProperty("java.class.path"),
                    KafkaFaultsTest.class,
                    folder.resolve("sender-" + UUID.randomUUID()),
                    pool.getJdbcUrl(),
                    uri));
        }
    }

    private void awaitMessages(String condition) {
        Patiently.await(
                condition,
                PATIENCE,
                () -> number("SELECT COUNT(*) FROM coordkit_outbox WHERE " + condition) >= KEYS / 2);
    }

    private void awaitProgress() {
        long goal = number("SELECT " + WRITTEN) + TestSize.of(100, 2_000);
        Patiently.await("deliveries", PATIENCE, () -> number("SELECT " + WRITTEN + " - " + WAITING) >= goal);
    }

    /** Each message has its number within its key. A fifth of the transactions roll back. */
    private boolean write(Outbox outbox, Random random) throws SQLException {
        try (Connection connection = pool.getConnection()) {
            connection.setAutoCommit(false);
            while (isWriting.get()) {
                String key = Integer.toString(1 + random.nextInt(KEYS));
                if (random.nextInt(5) == 0) {
                    outbox.send(connection, "out", key, Codec.text(), "rolled back");
                    connection.rollback();
                } else {
                    outbox.send(connection, "out", key, Codec.text(), count(connection, "written", key));
                    connection.commit();
                }
                LockSupport.parkNanos(Duration.ofMillis(TestSize.of(30, 5)).toNanos());
            }
        }
        return true;
    }

    private static String count(Connection connection, String column, String key) throws SQLException {
        String update = "UPDATE counter SET %1$s = %1$s + 1 WHERE k = ? RETURNING %1$s".formatted(column);
        return Statements.on(connection)
                .first(row -> row.getString(1), update, key)
                .orElseThrow();
    }

    private void apply(Inbox inbox, List<ConsumerRecord<String, String>> records) throws SQLException {
        for (ConsumerRecord<String, String> record : records) {
            inbox.once(
                    KafkaMessages.id(record),
                    connection -> assertThat(record.value())
                            .as("the next message of key %s", record.key())
                            .isEqualTo(count(connection, "applied", record.key())));
        }
        assertThat(number("SELECT COUNT(*) FROM counter WHERE applied <> written"))
                .isZero();
        System.out.println(number("SELECT " + WRITTEN) + " messages arrived as " + records.size() + " records");
    }

    /** A sender, which ends with its parent or after a line of input. It closes nothing. */
    public static void main(String[] arguments) throws IOException {
        Coordkit.on(pool(arguments[0]))
                .set(DESTINATION + "out", arguments[1])
                .set("coordkit.outbox.lease", "2s")
                .set("coordkit.outbox.poll-interval", "100ms")
                .set("coordkit.outbox.retry-max", "1s")
                .open();
        System.in.read();
    }
}
