package examples;

import io.coordkit.Coordkit;
import io.coordkit.codec.JacksonCodecs;
import io.coordkit.saga.KeyGuarantee;
import io.coordkit.saga.Saga;
import io.coordkit.saga.SagaStatus;
import io.coordkit.saga.SagaStep;
import io.coordkit.txn.Codec;
import io.coordkit.txn.RefusedException;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import javax.sql.DataSource;
import org.h2.jdbcx.JdbcConnectionPool;

/** A saga takes books from the stock, charges a card and ships a parcel. If the carrier refuses, both are undone. */
public class Shipment {
    record Order(int books, String city) {}

    /** What the external services promise: for a day, a retried call with the same key gets the first answer. */
    private static final KeyGuarantee ONE_DAY = KeyGuarantee.repeatsAnswers(Duration.ofDays(1));

    /** A local step commits together with the saga's progress. Its result is the price. */
    static final SagaStep<Order, Integer> TAKE = SagaStep.local(
            "take",
            JacksonCodecs.of(Integer.class),
            (step, order) -> {
                addBooks(step.connection(), -order.books());
                return order.books() * 1500;
            },
            (step, order, cents) -> addBooks(step.connection(), order.books()));

    /** An external step can run several times, so it sends an idempotency key. */
    static final SagaStep<Order, String> CHARGE = SagaStep.outside(
            "charge",
            ONE_DAY,
            Codec.text(),
            (step, order) -> call(step.key(), "Charged " + step.result(TAKE) + " cents"),
            (step, order, receipt) -> call(step.key(), "Refunded " + receipt));

    static final SagaStep<Order, String> SHIP = SagaStep.outside("ship", ONE_DAY, Codec.text(), (step, order) -> {
        if (order.city().equals("Atlantis")) {
            throw new RefusedException("the carrier does not deliver to " + order.city());
        }
        return call(step.key(), "Shipped to " + order.city());
    });

    static final SagaStep<Order, Void> MAIL =
            SagaStep.outside("mail", ONE_DAY, (step, order) -> call(step.key(), "Mailed " + step.result(SHIP)));

    static final Saga<Order> SHIPMENT = Saga.named("shipment", 1, JacksonCodecs.of(Order.class))
            .step(TAKE)
            .step(CHARGE)
            .pivot(SHIP) // may refuse, but cannot be undone
            .then(MAIL); // is retried until it succeeds

    private static final Map<String, String> RECEIPTS = new ConcurrentHashMap<>();

    public static void main(String[] args) throws InterruptedException, SQLException {
        DataSource database = JdbcConnectionPool.create("jdbc:h2:mem:shipment;WRITE_DELAY=0", "", "");
        try (Connection connection = database.getConnection();
                Statement sql = connection.createStatement();
                Coordkit kit = Coordkit.on(database).saga(SHIPMENT).open()) {
            sql.execute("CREATE TABLE stock (books INT) AS VALUES 10");

            order(kit, "order-1", new Order(2, "Lisbon"));
            order(kit, "order-1", new Order(2, "Lisbon")); // the same ID starts nothing
            order(kit, "order-2", new Order(5, "Atlantis")); // the money and the books go back

            try (ResultSet row = sql.executeQuery("SELECT books FROM stock")) {
                row.next();
                System.out.println(row.getInt(1) + " books are left");
            }
        }
    }

    private static void order(Coordkit kit, String id, Order order) throws InterruptedException {
        SagaStatus status = kit.sagas().start(SHIPMENT, id, order).await(Duration.ofMinutes(1));
        System.out.println(id + " is " + status.state() + (status.reason().isEmpty() ? "" : ": " + status.reason()));
    }

    private static void addBooks(Connection connection, int count) throws SQLException {
        try (PreparedStatement update =
                connection.prepareStatement("UPDATE stock SET books = books + ? WHERE books >= ?")) {
            update.setInt(1, count);
            update.setInt(2, -count);
            if (update.executeUpdate() == 0) {
                throw new RefusedException("not enough books");
            }
        }
    }

    /** Stands in for the payment provider, the carrier and the mail service. Acts once for each key. */
    private static String call(String idempotencyKey, String action) {
        return RECEIPTS.computeIfAbsent(idempotencyKey, key -> {
            String receipt = "receipt-" + (RECEIPTS.size() + 1);
            System.out.println(action + " (" + receipt + ")");
            return receipt;
        });
    }
}
