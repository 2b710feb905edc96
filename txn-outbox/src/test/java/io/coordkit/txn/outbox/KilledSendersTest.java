package io.coordkit.txn.outbox;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.zaxxer.hikari.HikariDataSource;
import io.coordkit.internal.sql.Statements;
import io.coordkit.outbox.Inbox;
import io.coordkit.outbox.Message;
import io.coordkit.outbox.Outbox;
import io.coordkit.testkit.ChildJvm;
import io.coordkit.testkit.Patiently;
import io.coordkit.testkit.TestSize;
import io.coordkit.txn.Codec;
import java.io.IOException;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.UUID;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Several processes deliver messages from overlapping transactions, while they are killed and paused. */
@Tag("extended")
class KilledSendersTest {
    private static final int KEYS = 100;
    private static final int WRITERS = 8;
    private static final int PER_TRANSACTION = 5;
    private static final Duration LEASE = Duration.ofSeconds(TestSize.of(1, 3));
    private static final Duration MAX_WAIT = Duration.ofMinutes(TestSize.of(3, 15));

    static List<Database> databases() {
        return TestSize.isFull() ? List.of(Database.POSTGRESQL, Database.MARIADB) : List.of(Database.POSTGRESQL);
    }

    @ParameterizedTest
    @MethodSource("databases")
    @Timeout(value = 30, unit = TimeUnit.MINUTES)
    void noMessageIsLost_eachIsAppliedOnce_andEachKeyIsInOrder(Database database, @TempDir Path folder)
            throws Exception {
        int messages = TestSize.of(600, 100_000);
        int faults = TestSize.of(2, 20);
        Random random = new Random(TestSize.seed(KilledSendersTest.class));
        String url = database.create();
        List<ChildJvm> senders = new ArrayList<>();
        ExecutorService writers = Executors.newFixedThreadPool(WRITERS);
        try (HikariDataSource pool = Database.pool(url, config -> {});
                Outbox outbox = SqlOutbox.builder(pool).open()) {
            Database.run(pool, "CREATE TABLE written (k INT PRIMARY KEY, n INT NOT NULL)");
            Database.run(pool, "CREATE TABLE applied (k INT PRIMARY KEY, n INT NOT NULL, misplaced INT NOT NULL)");
            for (int key = 0; key < KEYS; key++) {
                Database.run(pool, "INSERT INTO written VALUES (" + key + ", 0)");
                Database.run(pool, "INSERT INTO applied VALUES (" + key + ", 0, 0)");
            }
            Database.run(pool, "CREATE TABLE commits (txn INT, k INT, n INT NOT NULL, PRIMARY KEY (txn, k))");
            List<Future<?>> writes = new ArrayList<>();
            for (int i = 0; i < messages / PER_TRANSACTION; i++) {
                int txn = i;
                List<Integer> keys = random.ints(0, KEYS)
                        .distinct()
                        .limit(PER_TRANSACTION)
                        .sorted()
                        .boxed()
                        .toList();
                writes.add(
                        writers.submit(() -> outbox.inTransaction(connection -> write(outbox, connection, txn, keys))));
            }
            Supplier<ChildJvm> start =
                    () -> ChildJvm.start(KilledSendersTest.class, folder.resolve("out-" + UUID.randomUUID()), url);
            Stream.generate(start).limit(TestSize.of(2, 3)).forEach(senders::add);

            for (int fault = 0; fault < faults; fault++) {
                long share = (fault + 1L) * messages / (faults + 2);
                Patiently.await("progress", MAX_WAIT, () -> Database.run(pool, "SELECT SUM(n) FROM applied") >= share);
                System.out.println("Fault " + (fault + 1) + " after " + share + " messages");
                int victim = random.nextInt(senders.size());
                if (fault % 2 == 0) {
                    senders.get(victim).kill9();
                    senders.set(victim, start.get());
                } else {
                    senders.get(victim).pause();
                    LockSupport.parkNanos(LEASE.multipliedBy(2).toNanos()); // the pause itself, which outlasts a lease
                    senders.get(victim).resume();
                }
            }
            for (Future<?> write : writes) {
                write.get();
            }
            Patiently.await(
                    "an empty outbox",
                    MAX_WAIT,
                    () -> outbox.admin().messages("bank", null, "", 1).isEmpty());

            assertThat(Database.run(pool, "SELECT SUM(n) FROM applied")).isEqualTo(messages);
            assertThat(Database.run(pool, "SELECT COUNT(*) FROM coordkit_inbox"))
                    .isEqualTo(messages);
            assertThat(Database.run(pool, "SELECT SUM(misplaced) FROM applied")).isZero();
            System.out.println(database + ": " + messages + " messages, duplicates hidden by the inbox: "
                    + Database.run(pool, "SELECT SUM(seen - 1) FROM coordkit_inbox"));

            senders.get(0).tell("return from main");
            assertThat(senders.get(0).waitFor(MAX_WAIT))
                    .as("an exit without close")
                    .hasValue(0);
        } finally {
            writers.shutdownNow();
            senders.forEach(ChildJvm::close);
        }
    }

    /** Numbers the messages only after all are sent. The counter's lock then shows the order of the commits. */
    private static int write(Outbox outbox, Connection connection, int txn, List<Integer> keys) throws SQLException {
        for (int key : keys) {
            outbox.send(connection, "bank", Integer.toString(key), Codec.text(), Integer.toString(txn));
        }
        Statements sql = Statements.on(connection);
        String among = " WHERE k IN (" + Statements.marks(keys) + ")";
        sql.update("UPDATE written SET n = n + 1" + among, keys);
        return sql.update("INSERT INTO commits SELECT ?, k, n FROM written" + among, txn, keys);
    }

    /** A sender, which ends with its parent or after a line of input. It closes nothing. */
    public static void main(String[] arguments) throws IOException {
        Outbox outbox = SqlOutbox.builder(Database.pool(arguments[0], config -> {}))
                .lease(LEASE)
                .pollInterval(Duration.ofMillis(100))
                .retryMax(LEASE)
                .concurrency(TestSize.of(3, 8))
                .open();
        Inbox inbox = outbox.inbox("bank");
        outbox.deliverTo("bank", message -> inbox.once(message.id(), connection -> apply(connection, message)));
        System.in.read();
    }

    private static void apply(Connection connection, Message message) throws SQLException {
        int key = Integer.parseInt(message.key().orElseThrow());
        Statements.on(connection)
                .update(
                        "UPDATE applied SET misplaced = misplaced + CASE WHEN n + 1 = (SELECT c.n FROM commits c"
                                + " WHERE c.txn = ? AND c.k = ?) THEN 0 ELSE 1 END, n = n + 1 WHERE k = ?",
                        Integer.parseInt(new String(message.bytes(), UTF_8)),
                        key,
                        key);
    }
}
