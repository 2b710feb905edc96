package examples;

import com.zaxxer.hikari.HikariDataSource;
import io.coordkit.Coordkit;
import io.coordkit.CoordkitSetup;
import io.coordkit.codec.JacksonCodecs;
import io.coordkit.lock.Hold;
import io.coordkit.outbox.Message;
import io.coordkit.saga.KeyGuarantee;
import io.coordkit.saga.Saga;
import io.coordkit.saga.SagaStep;
import io.coordkit.txn.Codec;
import io.coordkit.txn.Outcome;
import io.coordkit.txn.ParticipantType;
import io.coordkit.txn.RefusedException;
import io.coordkit.txn.tcc.TccSteps;
import java.io.IOException;
import java.time.Duration;
import javax.sql.DataSource;
import org.jdbi.v3.core.Jdbi;

/**
 * A shop in one database. An order takes books from the stock and credits from a wallet, or neither. A saga then ships
 * it, and a message tells the customer. The optional argument is a JDBC URL.
 */
public class Shop {
    record Amount(String name, int count) {}

    record Order(long id, String customer, int books) {}

    static final Codec<Order> ORDER = JacksonCodecs.of(Order.class);
    static final ParticipantType<Amount, Void> STOCK = ParticipantType.of("stock", JacksonCodecs.of(Amount.class));
    static final ParticipantType<Amount, Void> WALLET = ParticipantType.of("wallet", JacksonCodecs.of(Amount.class));

    public static void main(String[] args) throws InterruptedException {
        try (HikariDataSource database = new HikariDataSource()) {
            database.setJdbcUrl(args.length == 0 ? "jdbc:h2:mem:shop;WRITE_DELAY=0" : args[0]);
            fill(database, "example_stock", "book", 5);
            fill(database, "example_wallet", "customer-1", 3);

            CoordkitSetup setup = Coordkit.on(database).name("shop");
            Saga<Order> shipment = shipment(setup);
            try (Coordkit kit = setup.participant(STOCK, reserving("example_stock"))
                    .participant(WALLET, reserving("example_wallet"))
                    .saga(shipment)
                    .destination("mail", Shop::sendMail)
                    .open()) {
                order(kit, shipment, "customer-1", 2);
                kit.awaitIdle(Duration.ofMinutes(1)); // until the saga and the mail are done
                order(kit, shipment, "customer-1", 2); // the wallet has only one credit left
            }
            show(database, "example_stock");
            show(database, "example_wallet");
        }
    }

    static TccSteps<Amount, Void> reserving(String table) {
        String move = "UPDATE " + table + " SET available = available + ?, reserved = reserved + ? WHERE name = ?";
        return TccSteps.of(
                (step, item) -> { // try
                    int n = item.count();
                    if (step.handle().execute(move + " AND available >= ?", -n, n, item.name(), n) == 0) {
                        throw new RefusedException("not enough is left for " + item.name());
                    }
                    return null; // the type has no result
                },
                (step, item, none) -> step.handle().execute(move, 0, -item.count(), item.name()), // confirm
                (step, item, none) -> step.handle().execute(move, item.count(), -item.count(), item.name())); // cancel
    }

    static Saga<Order> shipment(CoordkitSetup setup) {
        SagaStep<Order, String> label = SagaStep.outside(
                "label",
                KeyGuarantee.repeatsAnswers(Duration.ofDays(1)), // what the carrier promises about step.key()
                Codec.text(),
                (step, order) -> "parcel-" + order.id(), // a real step calls the carrier, and sends step.key()
                (step, order, parcel) -> System.out.println("The label of " + parcel + " is void"));
        SagaStep<Order, Void> announce = SagaStep.local("announce", (step, order) -> {
            System.out.println("Order " + order.id() + " leaves as " + step.result(label));
            setup.kit().outbox().send(step.connection(), "mail", order.customer(), ORDER, order);
        });
        return Saga.named("shipment", 1, ORDER).step(label).then(announce);
    }

    static void sendMail(Message message) throws IOException {
        Order order = message.read(ORDER);
        System.out.println("Mail to " + order.customer() + ": " + order.books() + " books are on their way");
    }

    static void order(Coordkit kit, Saga<Order> shipment, String customer, int books) throws InterruptedException {
        try (Hold hold = kit.locks().mutex("checkout:" + customer).acquire(Duration.ofSeconds(10))) {
            Order order = new Order(kit.ids("order").next(), customer, books);
            String gid = "order-" + order.id();
            Outcome<Order> outcome = kit.tcc()
                    .begin(gid)
                    .run(
                            tx -> {
                                hold.check();
                                tx.enlist(STOCK, new Amount("book", books));
                                tx.enlist(WALLET, new Amount(customer, books));
                                return order;
                            },
                            (connection, sold) -> kit.sagas().start(connection, shipment, gid, sold));
            System.out.println(outcome);
        }
    }

    private static void fill(DataSource database, String table, String name, int available) {
        Jdbi.create(database).useHandle(db -> {
            db.execute("CREATE TABLE IF NOT EXISTS " + table
                    + " (name VARCHAR(40) PRIMARY KEY, available INT, reserved INT)");
            db.execute("DELETE FROM " + table);
            db.execute("INSERT INTO " + table + " VALUES (?, ?, 0)", name, available);
        });
    }

    private static void show(DataSource database, String table) {
        String counts = Jdbi.create(database)
                .withHandle(db -> db.select("SELECT available, reserved FROM " + table)
                        .map((row, context) -> row.getInt(1) + " available, " + row.getInt(2) + " reserved")
                        .one());
        System.out.println(table + ": " + counts);
    }
}
