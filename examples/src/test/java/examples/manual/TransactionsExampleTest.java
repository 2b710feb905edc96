package examples.manual;

import static examples.manual.TransactionsExample.STOCK;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import examples.manual.TransactionsExample.Line;
import io.coordkit.Coordkit;
import io.coordkit.CoordkitConfig;
import io.coordkit.lock.Hold;
import io.coordkit.testkit.Patiently;
import io.coordkit.testkit.TooLate;
import io.coordkit.testkit.server.FreePort;
import io.coordkit.txn.Codec;
import io.coordkit.txn.Outcome;
import io.coordkit.txn.ParticipantType;
import io.coordkit.txn.Tcc;
import io.coordkit.txn.grpc.Access;
import io.coordkit.txn.tcc.TccSteps;
import io.grpc.Grpc;
import io.grpc.InsecureChannelCredentials;
import io.grpc.ManagedChannel;
import io.grpc.Server;
import io.grpc.ServerBuilder;
import io.grpc.netty.NettyServerBuilder;
import java.net.InetSocketAddress;
import java.sql.Connection;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import org.h2.jdbcx.JdbcDataSource;
import org.jdbi.v3.core.Handle;
import org.jdbi.v3.core.Jdbi;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** The examples of docs/guides/transactions.md do what they say. */
class TransactionsExampleTest {
    private static final Duration LONG_ENOUGH = Duration.ofMinutes(1);

    private static final Access ACCESS = Access.secret("a secret of the test".replace(' ', '-'));

    private final JdbcDataSource inventoryDb = database("inventory");
    private final JdbcDataSource ordersDb = database("orders");
    private final Deque<AutoCloseable> opened = new ArrayDeque<>();

    @AfterEach
    void closeInReverseOrder() throws Exception {
        for (AutoCloseable each : opened) {
            each.close();
        }
    }

    private static JdbcDataSource database(String name) {
        JdbcDataSource database = new JdbcDataSource();
        database.setURL("jdbc:h2:mem:" + name + "-" + UUID.randomUUID() + ";DB_CLOSE_DELAY=-1;WRITE_DELAY=0");
        return database;
    }

    @Test
    void aParticipantInTheSameProcess_isCalled() throws Exception {
        Jdbi.create(inventoryDb)
                .useHandle(db -> db.execute("CREATE TABLE stock (sku VARCHAR(20), available INT, reserved INT)"));
        try (Coordkit shop = TransactionsExample.open(inventoryDb)) {
            Outcome<String> outcome =
                    shop.tcc().begin("empty").timeout(LONG_ENOUGH).run(tx -> tx.enlist(STOCK, line(1)));
            assertThat(reason(outcome)).contains("Not enough of 4711");
        }
    }

    @Test
    void aRetry_returnsTheFirstOrder() throws Exception {
        Jdbi.create(inventoryDb)
                .useHandle(db -> db.execute(
                        "CREATE TABLE stock (sku VARCHAR(20), available INT, reserved INT) AS VALUES ('4711', 5, 0)"));
        Map<String, Long> saved = new ConcurrentHashMap<>();
        TransactionsExample.Orders orders = new TransactionsExample.Orders() {
            @Override
            public void insert(Connection connection, long id, String requestId) {
                saved.put(requestId, id);
            }

            @Override
            public long idOf(String requestId) {
                return saved.getOrDefault(requestId, 0L);
            }
        };
        try (Coordkit shop = TransactionsExample.open(inventoryDb)) {
            for (int run = 0; run < 2; run++) {
                assertThat(TransactionsExample.order(shop, orders, "request-1", line(1)))
                        .isEqualTo(new Outcome.Committed<>("request-1", 1L));
            }
        }
    }

    @Test
    void simultaneousConfirms_useUpTheirReservations() throws Exception {
        String move = "UPDATE stock SET available = available - ?, reserved = reserved + ?";
        ParticipantType<Line, Long> priced = ParticipantType.of(
                "stock",
                STOCK.request(),
                Codec.of(
                        cents -> Codec.text().write(cents.toString()),
                        bytes -> Long.valueOf(Codec.text().read(bytes))));
        TccSteps<Line, Long> steps = TccSteps.of(
                (step, line) -> (long) step.handle().execute(move, line.count(), line.count()),
                (step, line, cents) -> step.handle().execute(move, 0, -line.count()),
                (step, line, cents) -> {});
        try (Handle db = Jdbi.open(inventoryDb);
                Coordkit shop = Coordkit.on(inventoryDb)
                        .participant(priced, TransactionsExample.withLists(steps))
                        .open()) {
            db.execute("CREATE TABLE stock (sku VARCHAR(20), available INT, reserved INT)");
            db.execute("INSERT INTO stock VALUES ('4711', 100, 0)");
            shop.tcc()
                    .begin("many")
                    .timeout(LONG_ENOUGH)
                    .awaitPhase2(LONG_ENOUGH)
                    .run(tx -> {
                        for (int count = 1; count <= 10; count++) {
                            tx.enlist(priced, line(count));
                        }
                        return "sold";
                    })
                    .orElseThrow();
            assertThat(db.select("SELECT CONCAT(available, ' and ', reserved) FROM stock")
                            .mapTo(String.class)
                            .one())
                    .isEqualTo("45 and 0");
        }
    }

    @Test
    void aBusyLock_refusesTheTry() throws Exception {
        CoordkitConfig settings = CoordkitConfig.fromMap(Map.of("coordkit.locks.uri", "memory:" + UUID.randomUUID()));
        try (Coordkit shop = TransactionsExample.locked(inventoryDb, settings);
                Hold other = shop.locks().mutex("product:4711").acquire(LONG_ENOUGH)) {
            Tcc tcc = shop.tcc();
            Outcome<String> outcome = tcc.begin("busy").timeout(LONG_ENOUGH).run(tx -> tx.enlist(STOCK, line(1)));
            assertThat(reason(outcome)).contains("busy", other.name());
            assertThat(TransactionsExample.once(tcc, "busy", line(1))).isEqualTo(outcome);
        }
    }

    @Test
    void theExamplesRun() throws Exception {
        int shopPort = FreePort.find();
        ServerBuilder<?> ofWarehouse = NettyServerBuilder.forAddress(new InetSocketAddress("localhost", 0));
        ServerBuilder<?> ofShop = NettyServerBuilder.forAddress(new InetSocketAddress("localhost", shopPort));
        try (Handle stock = Jdbi.open(inventoryDb);
                Handle orders = Jdbi.open(ordersDb)) {
            stock.execute("CREATE TABLE stock (sku VARCHAR(20) PRIMARY KEY, available INT, reserved INT)");
            stock.execute("INSERT INTO stock VALUES ('4711', 5, 0)");
            orders.execute("CREATE TABLE orders (name VARCHAR(20) PRIMARY KEY)");
            opened.push(
                    TransactionsExample.warehouse(inventoryDb, "grpc://localhost:" + shopPort, ACCESS, ofWarehouse));
            Server warehouse = ofWarehouse.build().start();
            opened.push(warehouse::shutdownNow);
            ManagedChannel toStock = Grpc.newChannelBuilderForAddress(
                            "localhost", warehouse.getPort(), InsecureChannelCredentials.create())
                    .build();
            opened.push(toStock::shutdownNow);
            Coordkit shop = TransactionsExample.shop(ordersDb, toStock, ACCESS, ofShop);
            opened.push(shop);
            opened.push(ofShop.build().start()::shutdownNow);
            shop(shop.tcc(), stock, orders);
        }
    }

    private void shop(Tcc tcc, Handle stock, Handle orders) throws InterruptedException {
        // The first transaction loads many classes. On a busy machine, that takes longer than the example allows.
        assertThat(reason(tcc.begin("too-much").timeout(LONG_ENOUGH).run(tx -> tx.enlist(STOCK, line(6)))))
                .contains("Not enough of 4711");
        Outcome<String> sold = TransactionsExample.outcomes(tcc, line(2));
        if (!(sold instanceof Outcome.Committed) && !reason(sold).contains("refused")) {
            throw new TooLate("The timeout of the example was too short for this machine: " + sold, null);
        }
        assertThat(sold).isEqualTo(new Outcome.Committed<>("order-1", "order 1"));
        Patiently.await(
                "the confirm",
                LONG_ENOUGH,
                () -> stock.select("SELECT reserved FROM stock")
                                .mapTo(Integer.class)
                                .one()
                        == 0);
        assertThat(TransactionsExample.work(tcc, line(3))).isInstanceOf(Outcome.Committed.class);
        assertThat(names(orders)).containsExactly("order 2");
        Outcome<String> refused = tcc.begin("order-4").run(tx -> tx.enlist(STOCK, line(1)));
        assertThat(reason(refused)).contains("Not enough of 4711");
        assertThatThrownBy(refused::orElseThrow).hasMessageContaining("Not enough of 4711");
    }

    private static String reason(Outcome<?> outcome) {
        return outcome instanceof Outcome.Aborted<?> aborted ? aborted.reason() : "was " + outcome;
    }

    private static List<String> names(Handle orders) {
        return orders.select("SELECT name FROM orders").mapTo(String.class).list();
    }

    private static Line line(int quantity) {
        return new Line("4711", quantity);
    }
}
