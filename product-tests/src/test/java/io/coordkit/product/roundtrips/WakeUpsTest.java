package io.coordkit.product.roundtrips;

import static io.coordkit.product.fixtures.Bookshop.MAX_WAIT;
import static org.assertj.core.api.Assertions.assertThat;

import com.zaxxer.hikari.HikariDataSource;
import io.coordkit.Coordkit;
import io.coordkit.CoordkitSetup;
import io.coordkit.lock.Hold;
import io.coordkit.product.fixtures.Bookshop;
import io.coordkit.product.fixtures.Database;
import io.coordkit.saga.Saga;
import io.coordkit.saga.SagaDetails;
import io.coordkit.saga.SagaSignal;
import io.coordkit.saga.SagaStep;
import io.coordkit.testkit.Patiently;
import io.coordkit.txn.Codec;
import io.coordkit.txn.ParticipantType;
import io.coordkit.txn.tcc.TccSteps;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.jdbi.v3.core.Jdbi;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** On PostgreSQL, signals and messages reach another process that polls only once an hour. Both have a pool of 10. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Tag("extended")
class WakeUpsTest {
    private static final SagaSignal<String> PAID = SagaSignal.named("paid", Codec.text());
    private static final ParticipantType<String, Void> RELAY = ParticipantType.of("relay", Codec.text());

    private final Map<String, CountDownLatch> arrivals = new ConcurrentHashMap<>();
    private final Map<String, Write> writes = new ConcurrentHashMap<>();
    private final Saga<String> checkout = Saga.named("checkout", 1, Codec.text())
            .pivot(SagaStep.signal(PAID, Duration.ofHours(1)))
            .then(SagaStep.<String>local("ship", (step, id) -> arrival(id).countDown()));
    private final Saga<String> relay = Saga.named("relay", 1, Codec.text())
            .pivot(SagaStep.<String>local("send", (step, id) -> writeOf(id).to(step.connection())));
    private final ThreadGroup ofReceiver = new ThreadGroup("receiver");
    private final ThreadGroup ofSender = new ThreadGroup("sender");
    private final HikariDataSource receiversPool = new HikariDataSource();
    private final HikariDataSource sendersPool = new HikariDataSource();
    private String url;
    private Coordkit receiver;
    private Coordkit sender;

    private interface Write {
        void to(Connection connection) throws SQLException;
    }

    private interface Attempt {
        void send(String id) throws Exception;
    }

    enum Way {
        PLAIN_JDBC,
        IN_TRANSACTION,
        SAGA_STEP,
        TCC_STEP,
        LOCAL_WORK,
        TWO_PHASE_BRANCH
    }

    @BeforeAll
    void open() throws InterruptedException {
        url = Database.POSTGRESQL.createUrl();
        receiver = Bookshop.openIn(
                ofReceiver,
                on(receiversPool)
                        .saga(checkout)
                        .destination(
                                "mail",
                                message -> arrival(message.read(Codec.text())).countDown()));
        TccSteps<String, Void> steps = TccSteps.of(
                (step, id) -> {
                    writeOf(id).to(step.connection());
                    return null;
                },
                (step, id, none) -> {},
                (step, id, none) -> {});
        sender = Bookshop.openIn(
                ofSender,
                on(sendersPool)
                        .saga(relay)
                        .participant(RELAY, steps)
                        .set("coordkit.two-phase.databases.a.jdbc-url", url)
                        .set("coordkit.two-phase.databases.b.jdbc-url", Database.POSTGRESQL.createUrl()));
        assertThat(sender.outbox()).isNotNull();
    }

    private CoordkitSetup on(HikariDataSource pool) {
        pool.setJdbcUrl(url);
        return Coordkit.on(pool)
                .name("shop")
                .set("coordkit.outbox.poll-interval", "1h")
                .set("coordkit.sagas.poll-interval", "1h");
    }

    @AfterAll
    void close() {
        try (receiversPool;
                sendersPool) {
            for (Coordkit kit : Arrays.asList(sender, receiver)) {
                if (kit != null) { // null if the server is missing
                    kit.close();
                }
            }
        }
    }

    private CountDownLatch arrival(String id) {
        return arrivals.computeIfAbsent(id, same -> new CountDownLatch(1));
    }

    private Write writeOf(String id) {
        return Objects.requireNonNull(writes.get(id));
    }

    /** A hint is lost while the listener starts or exchanges its connection. So there are several attempts. */
    private void assertArrives(Attempt attempt) throws Exception {
        boolean hasArrived = false;
        for (int seconds = 1; seconds <= 32 && !hasArrived; seconds *= 2) {
            String id = UUID.randomUUID().toString();
            attempt.send(id);
            hasArrived = arrival(id).await(seconds, TimeUnit.SECONDS);
        }
        assertThat(hasArrived).isTrue();
    }

    private void startWaiting(String id) {
        receiver.sagas().start(checkout, id, id);
        Patiently.await(
                "the saga's wait",
                MAX_WAIT,
                () -> receiver.sagas()
                        .admin()
                        .show(id)
                        .flatMap(SagaDetails::waitsFor)
                        .isPresent());
    }

    private void commit(Way way, String id, Write write) throws Exception {
        writes.put(id, write);
        switch (way) {
            case PLAIN_JDBC -> {
                try (Connection connection = sendersPool.getConnection()) {
                    connection.setAutoCommit(false);
                    write.to(connection);
                    connection.commit();
                }
            }
            case IN_TRANSACTION ->
                sender.outbox().inTransaction(connection -> {
                    write.to(connection);
                    return id;
                });
            case SAGA_STEP -> sender.sagas().start(relay, "relay-" + id, id).await(MAX_WAIT);
            case TCC_STEP ->
                sender.tcc()
                        .begin(id)
                        .timeout(MAX_WAIT)
                        .run(tx -> tx.enlist(RELAY, id))
                        .orElseThrow();
            case LOCAL_WORK ->
                sender.tcc()
                        .begin(id)
                        .timeout(MAX_WAIT)
                        .run(tx -> id, (connection, same) -> write.to(connection))
                        .orElseThrow();
            case TWO_PHASE_BRANCH ->
                sender.twoPhase()
                        .begin(id)
                        .timeout(MAX_WAIT)
                        .run(tx -> {
                            write.to(tx.connection("a"));
                            tx.connection("b").createStatement().execute("CREATE TABLE \"" + id + "\" ()");
                            return id;
                        })
                        .orElseThrow();
        }
    }

    @ParameterizedTest
    @EnumSource
    void message_wakesItsDestination(Way way) throws Exception {
        assertArrives(id -> {
            String key = List.of(Way.PLAIN_JDBC, Way.SAGA_STEP, Way.LOCAL_WORK).contains(way) ? id : null;
            commit(way, id, connection -> sender.outbox().send(connection, "mail", key, Codec.text(), id));
        });
    }

    @ParameterizedTest
    @EnumSource
    void signalInATransaction_wakesItsSaga(Way way) throws Exception {
        assertArrives(id -> {
            startWaiting(id);
            commit(way, id, connection -> sender.sagas().signal(connection, id, PAID, "9"));
        });
    }

    @Test
    void signal_wakesItsSaga() throws Exception {
        wakeSagaBySignal();
    }

    private void wakeSagaBySignal() throws Exception {
        assertArrives(id -> {
            startWaiting(id);
            sender.sagas().signal(id, PAID, "9");
        });
    }

    @Test
    void locksSagasAndMessages_shareOneListener_andNoOtherThreadStays() throws Exception {
        wakeSagaBySignal();
        CompletableFuture<Hold> next;
        try (Hold held = sender.locks().mutex("a").acquire(MAX_WAIT)) {
            next = receiver.locks().mutex(held.name()).acquireAsync(MAX_WAIT.multipliedBy(3));
            Patiently.await(
                    "the listener for locks", MAX_WAIT, () -> listeners().contains("LISTEN coordkit_lock"));
            message_wakesItsDestination(Way.PLAIN_JDBC);

            Patiently.await(
                    "only the receiver's listener",
                    MAX_WAIT,
                    () -> threadsIn(ofSender).isEmpty()
                            && threadsIn(ofReceiver).equals(List.of("coordkit-sql-listener"))
                            && listeners().size() == 1);
        }
        next.join().close();
    }

    private List<String> listeners() {
        return Jdbi.create(url)
                .withHandle(db -> db.select(
                                "SELECT query FROM pg_stat_activity WHERE datname = current_database() AND query LIKE 'LISTEN%'")
                        .mapTo(String.class)
                        .list());
    }

    private static List<String> threadsIn(ThreadGroup group) {
        return Thread.getAllStackTraces().keySet().stream()
                .filter(thread -> group.equals(thread.getThreadGroup()))
                .map(Thread::getName)
                .filter(name -> name.matches(".*(listener|hints|probe).*"))
                .toList();
    }
}
