package io.coordkit.kafka;

import static org.assertj.core.api.Assertions.assertThat;

import io.coordkit.Coordkit;
import io.coordkit.internal.sql.Statements;
import io.coordkit.outbox.Inbox;
import io.coordkit.outbox.Outbox;
import io.coordkit.testkit.Patiently;
import io.coordkit.testkit.TestSize;
import io.coordkit.txn.Codec;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Stream;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.jdbi.v3.core.Jdbi;

/** Writers commit and roll back, while a test causes faults. */
abstract class UnderKafkaLoad extends OnBroker {
    private static final int KEYS = 50;
    private static final int WRITERS = 4;

    /** On a busy machine, the writers would otherwise outrun the brokers. */
    private static final int MAX_WAITING = 1_000;

    private static final String WAITING = "(SELECT COUNT(*) FROM coordkit_outbox)";
    private static final String WRITTEN = "(SELECT SUM(written) FROM counter)";

    private final AtomicBoolean isWriting = new AtomicBoolean(true);

    interface Round {
        void causeFaults() throws Exception;
    }

    /** Checks that nothing is lost, no rollback arrives, keys keep their order, and each effect happens once. */
    final void checkDeliveries(String topic, int rounds, Round faults) throws Exception {
        Jdbi.create(pool)
                .useHandle(sql -> sql.execute(
                        "CREATE TABLE counter AS SELECT k::text, 0 AS written, 0 AS applied FROM generate_series(1, "
                                + KEYS + ") k"));
        Random random = new Random(TestSize.seed(getClass()));
        ExecutorService writers = Executors.newFixedThreadPool(WRITERS);
        try (Coordkit kit = Coordkit.on(pool).open()) {
            Outbox outbox = kit.outbox();
            List<Future<Boolean>> writes = Stream.generate(() -> writers.submit(() -> write(outbox, random)))
                    .limit(WRITERS)
                    .toList();
            for (int round = 0; round < rounds; round++) {
                faults.causeFaults();
            }
            isWriting.set(false);
            for (Future<Boolean> write : writes) {
                write.get();
            }
            awaitEmptyOutbox();
            apply(kit.inbox("test"), records(topic));
        } finally {
            isWriting.set(false);
            writers.shutdown();
        }
    }

    final void awaitMessages(String condition) {
        Patiently.await(
                condition,
                MAX_WAIT,
                () -> number("SELECT COUNT(*) FROM coordkit_outbox WHERE " + condition) >= KEYS / 2);
    }

    final void awaitProgress() {
        long began = System.nanoTime();
        long goal = number("SELECT " + WRITTEN) + TestSize.of(100, 2_000);
        Patiently.await("deliveries", MAX_WAIT, () -> number("SELECT " + WRITTEN + " - " + WAITING) >= goal);
        System.out.println(
                goal + " messages are delivered, after a further " + Duration.ofNanos(System.nanoTime() - began));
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
                if (random.nextInt(20) == 0) {
                    awaitRoom();
                }
            }
        }
        return true;
    }

    private void awaitRoom() {
        while (isWriting.get() && number("SELECT " + WAITING) > MAX_WAITING) {
            LockSupport.parkNanos(Duration.ofMillis(500).toNanos());
        }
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
}
