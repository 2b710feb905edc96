package examples.manual;

import examples.manual.TransactionsExample.Line;
import io.coordkit.Coordkit;
import io.coordkit.lock.Hold;
import io.coordkit.txn.Codec;
import io.coordkit.txn.Outcome;
import io.coordkit.txn.ParticipantType;
import io.coordkit.txn.RefusedException;
import io.coordkit.txn.grpc.Access;
import io.coordkit.txn.grpc.GrpcInquiries;
import io.coordkit.txn.twophase.XaDatabase;
import io.coordkit.txn.twophase.XaParticipant;
import io.coordkit.txn.twophase.XaStep;
import io.grpc.Channel;
import java.sql.PreparedStatement;
import java.time.Duration;
import javax.sql.DataSource;
import javax.sql.XADataSource;
import org.jdbi.v3.core.Handle;

/** The examples of docs/guides/two-phase-commit.md. */
final class TwoPhaseExample {
    static final ParticipantType<Line, Void> STOCK = TransactionsExample.STOCK;
    static final ParticipantType<String, Void> PAYMENTS = ParticipantType.of("payments", Codec.text());

    private TwoPhaseExample() {}

    static Coordkit open(DataSource database, XADataSource ordersDb, XADataSource stockDb) {
        Coordkit kit = Coordkit.on(database)
                .name("shop")
                .xaDatabase("orders", ordersDb)
                .xaDatabase("stock", stockDb)
                .open();
        return kit;
    }

    static Outcome<Long> run(Coordkit kit) throws InterruptedException {
        Outcome<Long> outcome = kit.twoPhase().begin("order-1").run(tx -> {
            try (PreparedStatement insert = tx.connection("orders").prepareStatement("INSERT INTO orders VALUES (?)")) {
                insert.setLong(1, 1L);
                insert.executeUpdate();
            }
            XaDatabase.jdbi(tx, "stock")
                    .useHandle(db -> db.execute("UPDATE stock SET available = available - 2 WHERE sku = '4711'"));
            return 1L;
        });
        return outcome;
    }

    static Outcome<Integer> halve(Coordkit kit, String gid) throws InterruptedException {
        try (Hold hold = kit.locks().mutex("sku:4711").acquire(Duration.ofSeconds(10))) {
            return kit.twoPhase().begin(gid).run(tx -> {
                Handle db = XaDatabase.jdbi(tx, "stock").open();
                String read = "SELECT available FROM stock WHERE sku = '4711' FOR UPDATE";
                int left = db.select(read).mapTo(Integer.class).one() / 2;
                db.execute("UPDATE stock SET available = ? WHERE sku = '4711'", left);
                hold.check();
                return left;
            });
        }
    }

    static XaParticipant<Line> participant(XADataSource stockDb, Channel toShop, Access access) {
        String take = "UPDATE stock SET available = available - ? WHERE sku = ? AND available >= ?";
        XaStep.Work<Line> work = (step, line) -> {
            if (step.handle().execute(take, line.count(), line.sku(), line.count()) == 0) {
                throw new RefusedException("Not enough of " + line.sku());
            }
        };
        XaParticipant<Line> stock = XaParticipant.on(XaDatabase.of("stock", stockDb), STOCK, work)
                .asks("shop", GrpcInquiries.endpoint(toShop, access))
                .open();
        return stock;
    }

    static Outcome<String> order(Coordkit kit, Line line) throws InterruptedException {
        Outcome<String> outcome = kit.twoPhase()
                .begin("order-2")
                .prepareInOrder()
                .run(tx -> {
                    tx.enlist(STOCK, line);
                    tx.enlist(PAYMENTS, "19.00");
                    return "ordered";
                });
        return outcome;
    }
}
