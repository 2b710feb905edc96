package io.coordkit.product.drivers;

import static io.coordkit.product.fixtures.Bookshop.MAX_WAIT;
import static io.coordkit.product.fixtures.Bookshop.PACKER;
import static io.coordkit.product.fixtures.Bookshop.STOCK;
import static io.coordkit.product.fixtures.Bookshop.note;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.zaxxer.hikari.HikariDataSource;
import io.coordkit.Coordkit;
import io.coordkit.CoordkitSetup;
import io.coordkit.lock.Hold;
import io.coordkit.lock.LockClient;
import io.coordkit.lock.Locks;
import io.coordkit.outbox.Message;
import io.coordkit.outbox.OutboxAdmin;
import io.coordkit.product.fixtures.Bookshop;
import io.coordkit.product.fixtures.Database;
import io.coordkit.saga.KeyGuarantee;
import io.coordkit.saga.Saga;
import io.coordkit.saga.SagaRun;
import io.coordkit.saga.SagaSignal;
import io.coordkit.saga.SagaStep;
import io.coordkit.sql.SqlFence;
import io.coordkit.testkit.Patiently;
import io.coordkit.txn.Codec;
import io.coordkit.txn.ParticipantType;
import io.coordkit.txn.Payload;
import io.coordkit.txn.spi.BranchCall;
import io.coordkit.txn.spi.BranchReply;
import io.coordkit.txn.spi.InquiryReply;
import io.coordkit.txn.spi.Operation;
import io.coordkit.txn.spi.TxnOrigin;
import io.coordkit.txn.tcc.OutsideCall;
import io.coordkit.txn.tcc.OutsideSteps;
import io.coordkit.txn.tcc.TccSteps;
import io.coordkit.txn.twophase.XaDatabase;
import io.coordkit.txn.twophase.XaParticipant;
import java.io.IOException;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.IntStream;
import org.jdbi.v3.core.Handle;
import org.jdbi.v3.core.Jdbi;
import org.jspecify.annotations.Nullable;

/** Uses each SQL component with some options of the driver. The checks read the tables without these options. */
final class AllComponents implements AutoCloseable {
    private static final ParticipantType<String, Void> SEATS = ParticipantType.of("seats", Codec.text());
    private static final ParticipantType<String, String> CARD = ParticipantType.of("card", Codec.text(), Codec.text());
    private static final ParticipantType<String, Void> LEDGER = ParticipantType.of("ledger", Codec.text());
    private static final SagaSignal<String> PAID = SagaSignal.named("paid", Codec.text());
    private static final SagaStep<String, String> PAYMENT =
            SagaStep.signal(PAID, Duration.ofHours(1), (step, book, paid) -> {});
    private static final Saga<String> SHIPMENT = Saga.named("shipment", 1, Codec.text())
            .step(SagaStep.<String, String, String>remote("pack", PACKER, (step, book) -> book))
            .step(PAYMENT)
            .pivot(SagaStep.local(
                    "ship", (step, book) -> note(step.connection(), book + " for " + step.result(PAYMENT))));

    /** Needs escapes, is not valid in Latin-1, and ends like a padded value. */
    private static final String ODD = "it's \\ \"?\"; -- {fn x} \0 \u00e9\u4e66\ud83d\udcda ";

    private static final List<String> PURGED =
            List.of("coordkit_txn_log", "coordkit_tcc_guard", "coordkit_saga", "coordkit_inbox");

    /** Connector/J rewrites only batches of at least this size. */
    private static final int LONG_LIST = 4;

    /** Statements run more often than the five times after which pgjdbc prepares them on the server. */
    private static final int ROUNDS = 7;

    private final HikariDataSource pool = new HikariDataSource();
    private final ExecutorService callers = Executors.newCachedThreadPool();
    private final Set<String> captured = ConcurrentHashMap.newKeySet();
    private final Map<String, String> received = new ConcurrentHashMap<>();
    private final String url;
    private final String otherUrl;
    private final Handle direct;
    private final Handle other;

    AllComponents(Database kind, String options, boolean autoCommit) {
        String first = kind.createUrl();
        String second = kind.createUrl();
        direct = Jdbi.open(first);
        other = Jdbi.open(second);
        for (Handle each : List.of(direct, other)) {
            each.execute("CREATE TABLE effect (what VARCHAR(100))");
        }
        direct.execute("CREATE TABLE till (id INT PRIMARY KEY, fence_era INT NOT NULL, fence_token BIGINT NOT NULL)");
        direct.execute("INSERT INTO till VALUES (1, 0, 0)");
        url = first + "&" + options;
        otherUrl = second + "&" + options;
        pool.setJdbcUrl(url);
        pool.setMinimumIdle(0);
        pool.setAutoCommit(autoCommit);
    }

    /** The first instance creates the tables. The later ones find them, and the last one deletes what has expired. */
    void run() throws Exception {
        try (Coordkit kit = setup().open()) {
            locksAndFences(kit);
            ids(kit);
            tcc(kit);
            listConfirms(kit);
            twoPhase(kit, "last resource");
            sagas(kit);
            messages(kit);
            kit.awaitIdle(MAX_WAIT);
        }
        try (Coordkit kit =
                setup().set("coordkit.two-phase.last-resource", "false").open()) {
            twoPhase(kit, "prepared");
        }
        xaParticipant();
        expire();
        try (Coordkit kit = setup().set("coordkit.participants.reservation-ttl", "1s")
                .set("coordkit.tcc.lease", "3s") // the purge follows each renewal
                .set("coordkit.sagas.retention", "1s")
                .set("coordkit.outbox.inbox-retention", "1s")
                .open()) {
            for (String table : PURGED) {
                Patiently.await("the purge of " + table, MAX_WAIT, () -> count(direct, table) == 0);
            }
            ids(kit);
        }
    }

    private CoordkitSetup setup() {
        CoordkitSetup setup = Coordkit.on(pool);
        return setup.name("shop")
                .set("coordkit.ids.order.step", "2")
                .set("coordkit.ids.order.max-step", "2")
                .set("coordkit.ids.leaf.table", "leaf-alloc")
                .set("coordkit.ids.ticket.table", "auto-increment")
                .set("coordkit.ids.event.type", "snowflake")
                .set("coordkit.ids.event.window", "500ms")
                .set("coordkit.ids.event.patience", "1m")
                .set("coordkit.two-phase.databases.a.jdbc-url", forXa(url))
                .set("coordkit.two-phase.databases.b.jdbc-url", forXa(otherUrl))
                .set("coordkit.sagas.poll-interval", "100ms")
                .set("coordkit.outbox.poll-interval", "100ms")
                .participant(STOCK, Bookshop.stock())
                .participant(SEATS, seats())
                .participant(CARD, new Card().withGuarantee(KeyGuarantee.repeatsAnswers(Duration.ofDays(1))))
                .participant(PACKER, Bookshop.packer())
                .saga(SHIPMENT)
                .destination("mail", message -> receive(setup.kit(), message))
                .destination("broken", message -> {
                    throw new IOException("out of order");
                });
    }

    private void locksAndFences(Coordkit kit) throws Exception {
        SqlFence fence = new SqlFence("till", "id", 0);
        try (LockClient rival = Locks.open(url)) {
            Hold earlier = kit.locks().mutex("till").acquire(MAX_WAIT);
            for (int round = 0; round < ROUNDS; round++) {
                LockClient next = round % 2 == 0 ? rival : kit.locks();
                assertThat(next.mutex("till").tryAcquire()).isEmpty();
                var waiter = next.mutex("till").acquireAsync(MAX_WAIT);
                earlier.close();
                Hold stale = earlier;
                Hold current = waiter.get();
                assertThat(next.admin().inspect("till")).isPresent();
                List<Boolean> entered = kit.outbox()
                        .inTransaction(connection -> List.of(
                                fence.enter(connection, "1", current),
                                fence.enter(connection, "1", current),
                                fence.enter(connection, "1", stale)));
                assertThat(entered).containsExactly(true, true, false);
                earlier = current;
            }
            earlier.close();
        }
    }

    private static void ids(Coordkit kit) {
        for (String tag : List.of("order", "leaf", "ticket", "event")) {
            long[] ids = new long[3 * ROUNDS];
            kit.ids(tag).fill(ids);
            assertThat(ids).isSorted().doesNotHaveDuplicates();
        }
    }

    private void tcc(Coordkit kit) throws Exception {
        for (int round = 0; round < ROUNDS; round++) {
            String result = kit.tcc()
                    .begin(id())
                    .timeout(MAX_WAIT)
                    .run(
                            tx -> tx.call(STOCK, "atlas") + tx.call(CARD, ODD),
                            (connection, value) -> note(connection, "ordered"))
                    .orElseThrow();
            assertThat(result).isEqualTo("reserved atlas" + ODD);
        }
        var refused = kit.tcc().begin(id()).timeout(MAX_WAIT).run(tx -> tx.call(STOCK, "map") + tx.call(STOCK, "none"));
        assertThatThrownBy(refused::orElseThrow).hasStackTraceContaining("sold out");
        kit.awaitIdle(MAX_WAIT);

        assertThat(List.of(effects("ordered"), effects("sold atlas"), effects("returned map"), effects("sold map")))
                .containsExactly(ROUNDS, ROUNDS, 1, 0);
        assertThat(captured).hasSize(ROUNDS);
    }

    /** A single confirm is slow, so that others queue up behind it. */
    private static TccSteps<String, Void> seats() {
        return TccSteps.of(
                (step, seat) -> null,
                (step, seat, none) -> {
                    note(step.connection(), "seated");
                    LockSupport.parkNanos(Duration.ofMillis(20).toNanos());
                },
                (step, seat, none) -> {},
                list -> {
                    for (String seat : list.requests()) {
                        note(list.connection(), seat);
                    }
                    note(list.connection(), list.items().size() >= LONG_LIST ? "long list" : "short list");
                });
    }

    /** Timing decides which confirms share a list, so orders continue until a long list has committed. */
    private void listConfirms(Coordkit kit) throws Exception {
        Callable<?> order = () -> kit.tcc()
                .begin(id())
                .timeout(MAX_WAIT)
                .run(tx -> tx.enlist(SEATS, "seated"))
                .orElseThrow();
        List<Future<?>> orders = new ArrayList<>();
        Patiently.await("a long list of confirms", MAX_WAIT, () -> {
            if (orders.stream().allMatch(Future::isDone)) {
                IntStream.range(0, 4 * LONG_LIST).forEach(each -> orders.add(callers.submit(order)));
            }
            return effects("long list") > 0;
        });
        for (Future<?> each : orders) {
            each.get();
        }
        kit.awaitIdle(MAX_WAIT);
        assertThat(effects("seated")).isEqualTo(orders.size());
    }

    /** Two-phase commit rejects a row limit. */
    private static String forXa(String url) {
        return url.replace("&maxRows=1", "");
    }

    private void twoPhase(Coordkit kit, String what) throws Exception {
        for (int round = 0; round < ROUNDS; round++) {
            kit.twoPhase()
                    .begin(id())
                    .timeout(MAX_WAIT)
                    .run(tx -> note(tx.connection("a"), what) + note(tx.connection("b"), what))
                    .orElseThrow();
        }
        assertThatThrownBy(() -> kit.twoPhase().begin(id()).timeout(MAX_WAIT).run(tx -> {
                    throw new IllegalStateException(note(tx.connection("a"), what) + note(tx.connection("b"), what));
                }))
                .hasMessage(what + what);
        kit.awaitIdle(MAX_WAIT);

        assertThat(List.of(direct, other))
                .allSatisfy(each -> assertThat(count(each, "effect WHERE what = '" + what + "'"))
                        .isEqualTo(ROUNDS));
    }

    private void xaParticipant() {
        try (XaParticipant<String> ledger = XaParticipant.on(
                        XaDatabase.of("ledger", Database.xa(forXa(url))),
                        LEDGER,
                        (step, entry) -> note(step.handle().getConnection(), entry))
                .asks("shop", inquiry -> CompletableFuture.completedStage(new InquiryReply.Undecided()))
                .open()) {
            TxnOrigin origin = new TxnOrigin("shop", "shop/1", 1, Instant.now().plus(MAX_WAIT.multipliedBy(5)));
            Payload entry = Payload.of("booked".getBytes(UTF_8));
            for (int round = 0; round <= ROUNDS; round++) {
                String gid = id();
                Operation end = round == 0 ? Operation.CANCEL : Operation.CONFIRM;
                for (Operation operation : List.of(Operation.TRY, end, end)) {
                    assertThat(ledger.call(new BranchCall(gid, "1", "ledger", operation, 1, origin, entry, "")))
                            .succeedsWithin(MAX_WAIT)
                            .isInstanceOf(BranchReply.Done.class);
                }
            }
        }
        assertThat(effects("booked")).isEqualTo(ROUNDS);
    }

    private void sagas(Coordkit kit) throws Exception {
        var cancelled = kit.sagas().start(SHIPMENT, id(), "map");
        List<SagaRun> runs = new ArrayList<>(List.of(cancelled));
        for (int round = 0; round < ROUNDS; round++) {
            String id = id();
            runs.add(kit.outbox().inTransaction(connection -> kit.sagas().start(connection, SHIPMENT, id, "atlas")));
            assertThat(kit.sagas().start(SHIPMENT, id, "atlas").isNew()).isFalse();
            kit.sagas().signal(id, PAID, "9 euros");
        }
        Patiently.await("the first step", MAX_WAIT, () -> effects("packed map") == 1);
        assertThat(cancelled.cancel("not wanted")).isTrue();
        for (SagaRun run : runs) {
            assertThat(run.await(MAX_WAIT).state().isFinished()).isTrue();
        }

        assertThat(List.of(effects("packed atlas"), effects("atlas for 9 euros"), effects("unpacked map")))
                .containsExactly(ROUNDS, ROUNDS, 1);
    }

    private void messages(Coordkit kit) throws Exception {
        List<String> bodies = IntStream.range(0, ROUNDS)
                .mapToObj(round -> ODD.repeat(1 + 50 * round)) // the later ones are too large for a page
                .toList();
        for (String body : bodies) {
            for (String key : Arrays.asList("key", null)) {
                kit.outbox()
                        .inTransaction(connection -> kit.outbox().send(connection, "mail", key, Codec.text(), body));
            }
        }
        kit.outbox().inTransaction(connection -> kit.outbox().send(connection, "broken", "key", Codec.text(), ""));
        assertThatThrownBy(() -> kit.outbox().inTransaction(connection -> sendAndFail(kit, connection)))
                .isInstanceOf(SQLException.class);
        Patiently.await("all mail", MAX_WAIT, () -> count(direct, "coordkit_outbox WHERE destination = 'mail'") == 0);
        assertThat(received.values()).hasSize(2 * ROUNDS).hasSameElementsAs(bodies);
        assertThat(effects("mail")).isEqualTo(2 * ROUNDS);

        OutboxAdmin admin = kit.outbox().admin();
        Patiently.await(
                "the skip of a failed message",
                MAX_WAIT,
                () -> admin.blocked("broken", "", 1).stream()
                        .anyMatch(first -> admin.skip(first.id(), first.failures(), "tester", "broken")));
    }

    private static String sendAndFail(Coordkit kit, Connection connection) throws SQLException {
        kit.outbox().send(connection, "mail", "key", Codec.text(), "rolled back");
        return note(connection, "too long".repeat(100));
    }

    /** The inbox sees each message twice. */
    private void receive(Coordkit kit, Message message) throws IOException, SQLException {
        received.put(message.id(), message.read(Codec.text()));
        for (int copy = 0; copy < 2; copy++) {
            kit.inbox("mail").once(message.id(), connection -> note(connection, "mail"));
        }
    }

    private void expire() {
        assertThat(PURGED).allSatisfy(table -> assertThat(count(direct, table)).isPositive());
        direct.execute("UPDATE coordkit_txn_log SET decided_ms = 1, deadline_ms = 1");
        direct.execute("UPDATE coordkit_tcc_guard SET deadline_ms = 1, updated_ms = 1");
        direct.execute("UPDATE coordkit_inbox SET expires_ms = 1");
    }

    private int effects(String what) {
        return count(direct, "effect WHERE what = '" + what + "'");
    }

    private static int count(Handle database, String rows) {
        return database.select("SELECT COUNT(*) FROM " + rows).mapTo(int.class).one();
    }

    private static String id() {
        return UUID.randomUUID().toString();
    }

    @Override
    public void close() {
        callers.shutdownNow();
        try (direct;
                other) {
            pool.close();
        }
    }

    /** An external service, whose confirm needs the stored result of the try. */
    private final class Card implements OutsideSteps<String, String> {
        @Override
        public String onTry(OutsideCall call, String request) {
            return request;
        }

        @Override
        public void onConfirm(OutsideCall call, String request, @Nullable String result) {
            if (ODD.equals(result)) {
                captured.add(call.key());
            }
        }

        @Override
        public void onCancel(OutsideCall call, String request, @Nullable String result) {}
    }
}
