package io.coordkit.product.roundtrips;

import static io.coordkit.product.fixtures.Bookshop.MAX_WAIT;
import static io.coordkit.product.fixtures.Bookshop.note;

import com.zaxxer.hikari.HikariDataSource;
import io.coordkit.Coordkit;
import io.coordkit.CoordkitSetup;
import io.coordkit.lock.LockClient;
import io.coordkit.lock.Locks;
import io.coordkit.lock.sql.SqlLocks;
import io.coordkit.outbox.Outbox;
import io.coordkit.product.fixtures.Bookshop;
import io.coordkit.product.fixtures.Database;
import io.coordkit.product.roundtrips.Wire.Request;
import io.coordkit.saga.Saga;
import io.coordkit.saga.SagaSignal;
import io.coordkit.saga.SagaStep;
import io.coordkit.saga.Sagas;
import io.coordkit.testkit.Patiently;
import io.coordkit.txn.Codec;
import io.coordkit.txn.ParticipantType;
import io.coordkit.txn.outbox.SqlOutbox;
import io.coordkit.txn.saga.SqlSagas;
import io.coordkit.txn.tcc.TccSteps;
import java.io.IOException;
import java.sql.Connection;
import java.time.Duration;
import java.util.List;
import java.util.UUID;
import org.jdbi.v3.core.Handle;
import org.jdbi.v3.core.Jdbi;
import org.jspecify.annotations.Nullable;

/**
 * The calls of {@link RoundTripsTest}. The Coordkit instances reach the database through a {@link Wire}, and the test's
 * own checks do not.
 */
final class UsualCalls implements AutoCloseable {
    private static final ParticipantType<String, Void> STOCK = ParticipantType.of("stock", Codec.text());
    private static final ParticipantType<String, Void> WALLET = ParticipantType.of("wallet", Codec.text());
    private static final TccSteps<String, Void> WITHOUT_RESULT = TccSteps.of(
            (step, book) -> {
                note(step.connection(), "tried");
                return null;
            },
            (step, book, none) -> note(step.connection(), "confirmed"),
            (step, book, none) -> {});
    private static final ParticipantType<String, String> PRICED =
            ParticipantType.of("priced", Codec.text(), Codec.text());

    private static final SagaSignal<String> PAID = SagaSignal.named("paid", Codec.text());
    private static final Saga<String> ONE_STEP = saga("one").step(step("a"));
    private static final Saga<String> THREE_STEPS =
            saga("three").step(step("a")).step(step("b")).step(step("c"));
    private static final Saga<String> WAITING = saga("waiting").pivot(SagaStep.signal(PAID, Duration.ofHours(1)));

    /** Many transactions share the write of their end, and the renewal of the lease, in the background. */
    private static final String SHARED = ".*UPDATE \\S*coordkit_txn\\S* SET (state = state \\+ 2|until_ms =).*";

    private final Wire wire;
    private final Handle direct;
    private final HikariDataSource pool = new HikariDataSource();
    private final Coordkit kit;
    private final Coordkit lazyKit;
    private final LockClient locks;
    private final LockClient directLocks;

    interface Work {
        void run() throws Exception;
    }

    UsualCalls(Database kind) throws IOException {
        String url = kind.createUrl();
        String otherUrl = kind.createUrl();
        direct = Jdbi.open(url);
        for (String each : List.of(url, otherUrl)) {
            Jdbi.create(each).useHandle(db -> db.execute("CREATE TABLE effect (what VARCHAR(100))"));
        }
        wire = new Wire(url);
        // Each request must show its statement.
        String readable = kind == Database.POSTGRESQL
                ? "&sslmode=disable&prepareThreshold=0"
                : "&sslMode=DISABLED&allowPublicKeyRetrieval=true";
        String first = wire.uriOf(url) + readable;
        String second = wire.uriOf(otherUrl) + readable;
        pool.setJdbcUrl(first);
        kit = withTwoPhase(first, second)
                .set("coordkit.outbox.poll-interval", "1h")
                .set("coordkit.sagas.poll-interval", "1h")
                .participant(STOCK, WITHOUT_RESULT)
                .participant(WALLET, WITHOUT_RESULT)
                .participant(PRICED, Bookshop.stock())
                .saga(ONE_STEP)
                .saga(THREE_STEPS)
                .saga(WAITING)
                .destination("mail", message -> {})
                .open();
        lazyKit = withTwoPhase(first, second)
                .set("coordkit.two-phase.lazy-begin", "true")
                .open();
        locks = SqlLocks.using(pool);
        directLocks = Locks.open(url);
    }

    private CoordkitSetup withTwoPhase(String first, String second) {
        return Coordkit.on(pool)
                .name("shop")
                .set("coordkit.two-phase.databases.a.jdbc-url", first)
                .set("coordkit.two-phase.databases.b.jdbc-url", second);
    }

    private static Saga<String> saga(String name) {
        return Saga.named(name, 1, Codec.text());
    }

    private static SagaStep<String, Void> step(String name) {
        return SagaStep.local(name, (step, input) -> note(step.connection(), name), (step, input) -> {});
    }

    private static String id() {
        return UUID.randomUUID().toString();
    }

    static List<Request> record(Wire wire, Work work) throws Exception {
        var unusedEarlier = wire.drain();
        work.run();
        Patiently.await("the last answer", MAX_WAIT, wire::isSettled);
        return wire.drain().stream()
                .filter(request -> !request.text().matches(SHARED))
                .toList();
    }

    List<Request> tcc() throws Exception {
        return record(
                wire,
                () -> kit.tcc()
                        .begin(id())
                        .awaitPhase2(MAX_WAIT)
                        .run(tx -> tx.enlist(STOCK, "atlas") + tx.enlist(WALLET, "atlas"))
                        .orElseThrow());
    }

    List<Request> tccWithResult() throws Exception {
        return record(
                wire,
                () -> kit.tcc()
                        .begin(id())
                        .awaitPhase2(MAX_WAIT)
                        .run(tx -> tx.call(PRICED, "atlas"))
                        .orElseThrow());
    }

    List<Request> sagaWithOneStep() throws Exception {
        return record(wire, () -> kit.sagas().start(ONE_STEP, id(), "").await(MAX_WAIT));
    }

    List<Request> sagaWithThreeSteps() throws Exception {
        return record(wire, () -> kit.sagas().start(THREE_STEPS, id(), "").await(MAX_WAIT));
    }

    /** Only the caller's connection counts. How many scans look for the commit depends on the timing. */
    List<Request> startInTransaction() throws Exception {
        List<Request> requests = record(wire, () -> {
            try (Connection connection = pool.getConnection()) {
                connection.setAutoCommit(false);
                note(connection, "the caller");
                kit.sagas().start(connection, ONE_STEP, id(), "");
                connection.commit();
            }
        });
        kit.awaitIdle(MAX_WAIT);
        return ofCaller(requests);
    }

    /** Only the caller's connection counts. The hints for other processes follow on a thread of their own. */
    List<Request> forOtherProcesses() throws Exception {
        String id = id();
        kit.sagas().start(WAITING, id, "");
        kit.awaitIdle(MAX_WAIT);
        try (Sagas sagas = SqlSagas.builder(pool).open();
                Outbox outbox = SqlOutbox.builder(pool).open();
                Connection connection = pool.getConnection()) {
            return ofCaller(record(wire, () -> {
                connection.setAutoCommit(false);
                note(connection, "the caller");
                outbox.send(connection, "mail", null, Codec.text(), "");
                sagas.signal(connection, id, PAID, "9");
                connection.rollback();
                connection.setAutoCommit(true);
            }));
        } finally {
            kit.sagas().signal(id, PAID, "9");
            kit.awaitIdle(MAX_WAIT);
        }
    }

    private static List<Request> ofCaller(List<Request> requests) {
        int caller = requests.stream()
                .filter(request -> request.text().contains("the caller"))
                .findFirst()
                .orElseThrow()
                .connection();
        return requests.stream()
                .filter(request -> request.connection() == caller)
                .toList();
    }

    List<Request> signal() throws Exception {
        String id = id();
        kit.sagas().start(WAITING, id, "");
        kit.awaitIdle(MAX_WAIT);
        return record(wire, () -> {
            kit.sagas().signal(id, PAID, "9");
            // SagaRun.await would poll through the wire.
            Patiently.await("the saga's end", MAX_WAIT, () -> isEmpty("SELECT id FROM coordkit_saga WHERE done = 0"));
        });
    }

    List<Request> messageWithKey() throws Exception {
        return message("key");
    }

    List<Request> messageWithoutKey() throws Exception {
        return message(null);
    }

    private List<Request> message(@Nullable String key) throws Exception {
        return record(wire, () -> {
            kit.outbox().inTransaction(connection -> {
                note(connection, "sent");
                return kit.outbox().send(connection, "mail", key, Codec.text(), "");
            });
            Patiently.await("an empty outbox", MAX_WAIT, () -> isEmpty("SELECT id FROM coordkit_outbox"));
        });
    }

    private boolean isEmpty(String query) {
        return direct.select(query).mapToMap().findFirst().isEmpty();
    }

    List<Request> twoPhase() throws Exception {
        return twoPhase(kit);
    }

    List<Request> twoPhaseWithLazyBegin() throws Exception {
        return twoPhase(lazyKit);
    }

    private List<Request> twoPhase(Coordkit on) throws Exception {
        return record(
                wire,
                () -> on.twoPhase()
                        .begin(id())
                        .awaitPhase2(MAX_WAIT)
                        .run(tx -> note(tx.connection("a"), "a") + note(tx.connection("b"), "b"))
                        .orElseThrow());
    }

    List<Request> freeLock() throws Exception {
        return freeLock(wire, locks, directLocks, "free");
    }

    /** The release is sent in the background. Another client sees when it has arrived. */
    static List<Request> freeLock(Wire wire, LockClient locks, LockClient direct, String name) throws Exception {
        return record(wire, () -> {
            locks.mutex(name).acquire(MAX_WAIT).close();
            Patiently.await("the release", MAX_WAIT, () -> isFree(direct, name));
        });
    }

    private static boolean isFree(LockClient locks, String name) {
        try {
            return locks.admin().inspect(name).isEmpty();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException(e);
        }
    }

    @Override
    public void close() throws IOException {
        try (wire;
                pool;
                direct;
                directLocks;
                locks;
                lazyKit) {
            kit.close();
        }
    }
}
