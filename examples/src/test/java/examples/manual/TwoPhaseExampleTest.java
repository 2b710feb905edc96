package examples.manual;

import static org.assertj.core.api.Assertions.assertThat;

import examples.manual.TransactionsExample.Line;
import io.coordkit.Coordkit;
import io.coordkit.testkit.server.FreePort;
import io.coordkit.txn.Outcome;
import io.coordkit.txn.Payload;
import io.coordkit.txn.grpc.Access;
import io.coordkit.txn.spi.BranchCall;
import io.coordkit.txn.spi.BranchReply;
import io.coordkit.txn.spi.Operation;
import io.coordkit.txn.spi.TxnOrigin;
import io.coordkit.txn.tcc.TccSteps;
import io.coordkit.txn.twophase.XaParticipant;
import io.grpc.ManagedChannel;
import io.grpc.netty.NettyChannelBuilder;
import java.time.Instant;
import java.util.Queue;
import java.util.UUID;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.h2.jdbcx.JdbcDataSource;
import org.jdbi.v3.core.Handle;
import org.jdbi.v3.core.Jdbi;
import org.junit.jupiter.api.Test;

/** The examples of docs/guides/two-phase-commit.md do what they say. */
class TwoPhaseExampleTest {
    private static JdbcDataSource database(String name) {
        JdbcDataSource database = new JdbcDataSource();
        database.setURL("jdbc:h2:mem:" + name + "-" + UUID.randomUUID() + ";DB_CLOSE_DELAY=-1;WRITE_DELAY=0");
        return database;
    }

    @Test
    void theExamplesRun() throws Exception {
        JdbcDataSource ordersDb = database("orders");
        JdbcDataSource stockDb = database("stock");
        try (Handle orders = Jdbi.open(ordersDb);
                Handle stock = Jdbi.open(stockDb);
                Coordkit kit = TwoPhaseExample.open(database("log"), ordersDb, stockDb)) {
            orders.execute("CREATE TABLE orders (id BIGINT PRIMARY KEY)");
            stock.execute("CREATE TABLE stock (sku VARCHAR(20) PRIMARY KEY, available INT)");
            stock.execute("INSERT INTO stock VALUES ('4711', 5)");
            assertThat(TwoPhaseExample.run(kit)).isEqualTo(new Outcome.Committed<>("order-1", 1L));
            assertThat(stock.select("SELECT available FROM stock")
                            .mapTo(Integer.class)
                            .one())
                    .isEqualTo(3);
            assertThat(TwoPhaseExample.halve(kit, "sale-1").orElseThrow()).isEqualTo(1);
            assertThat(TwoPhaseExample.halve(kit, "sale-2").orElseThrow()).isZero();
        }
    }

    @Test
    void theParticipantSells_orSaysWhyNot() throws Exception {
        JdbcDataSource inventoryDb = database("inventory");
        ManagedChannel nobody = NettyChannelBuilder.forAddress("127.0.0.1", FreePort.find())
                .usePlaintext()
                .build();
        try (Handle inventory = Jdbi.open(inventoryDb);
                XaParticipant<Line> participant = TwoPhaseExample.participant(inventoryDb, nobody, Access.open())) {
            inventory.execute("CREATE TABLE stock (sku VARCHAR(20) PRIMARY KEY, available INT)");
            inventory.execute("INSERT INTO stock VALUES ('4711', 5)");
            assertThat(ask(participant, "gid-1", Operation.TRY, 6)).isInstanceOf(BranchReply.Refused.class);
            assertThat(ask(participant, "gid-2", Operation.TRY, 2)).isEqualTo(new BranchReply.Done());
            assertThat(ask(participant, "gid-2", Operation.CONFIRM, 2)).isEqualTo(new BranchReply.Done());
            assertThat(inventory
                            .select("SELECT available FROM stock")
                            .mapTo(Integer.class)
                            .one())
                    .isEqualTo(3);
        } finally {
            nobody.shutdownNow();
        }
    }

    @Test
    void theOrder_asksItsParticipantsInTurn() throws Exception {
        Queue<String> tries = new ConcurrentLinkedQueue<>();
        try (Coordkit kit = Coordkit.on(database("log"))
                .xaDatabase("orders", database("orders"))
                .participant(TwoPhaseExample.STOCK, noting("stock", tries))
                .participant(TwoPhaseExample.PAYMENTS, noting("payments", tries))
                .open()) {
            assertThat(TwoPhaseExample.order(kit, new Line("4711", 1)))
                    .isEqualTo(new Outcome.Committed<>("order-2", "ordered"));
        }
        assertThat(tries).containsExactly("stock", "payments");
    }

    private static <Q> TccSteps<Q, Void> noting(String name, Queue<String> tries) {
        return TccSteps.of(
                (step, request) -> {
                    tries.add(name);
                    return null;
                },
                (step, request, result) -> {},
                (step, request, result) -> {});
    }

    private static BranchReply ask(XaParticipant<Line> participant, String gid, Operation operation, int quantity) {
        byte[] line = TwoPhaseExample.STOCK.request().write(new Line("4711", quantity));
        TxnOrigin origin = new TxnOrigin("shop", "shop-1/1", 1, Instant.now().plusSeconds(60));
        return participant
                .call(new BranchCall(gid, "1", "stock", operation, 1, origin, Payload.of(line), ""))
                .toCompletableFuture()
                .join();
    }
}
