package examples;

import com.sun.net.httpserver.HttpServer;
import io.coordkit.Coordkit;
import io.coordkit.CoordkitSetup;
import io.coordkit.codec.JacksonCodecs;
import io.coordkit.saga.Saga;
import io.coordkit.saga.SagaSignal;
import io.coordkit.saga.SagaStatus;
import io.coordkit.saga.SagaStep;
import io.coordkit.saga.SignalOutcome;
import io.coordkit.txn.Codec;
import io.coordkit.txn.RefusedException;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.List;
import javax.sql.DataSource;
import org.h2.jdbcx.JdbcConnectionPool;

/** A saga reserves a book, waits for the payment's webhook, and ships or releases the book. No payment is lost. */
public class PaymentWebhook {
    record Payment(String id, String order, int cents) {
        Payment {
            if (!id.matches("[\\w-]{1,64}") || !order.matches("[\\w-]{1,64}") || cents <= 0) {
                throw new IllegalArgumentException("A payment needs an id, an order and an amount");
            }
        }
    }

    static final Codec<Payment> JSON = JacksonCodecs.of(Payment.class);
    static final SagaSignal<Payment> PAID = SagaSignal.named("paid", JSON, Payment::id);

    /** The saga's ID is the order, and its input is the price. */
    static Saga<Integer> checkout(CoordkitSetup setup) {
        SagaStep<Integer, Void> reserve = SagaStep.local(
                "reserve",
                (step, price) -> moveBook(step.connection(), "free", "reserved"),
                (step, price) -> moveBook(step.connection(), "reserved", "free"));
        SagaStep<Integer, Payment> paid = SagaStep.signal(
                PAID, Duration.ofMinutes(30), (step, price, money) -> refund(setup.kit(), step.connection(), money));
        SagaStep<Integer, Void> ship = SagaStep.local("ship", (step, price) -> {
            if (step.result(paid).cents() != price) {
                throw new RefusedException("the amount is wrong"); // the saga refunds, and releases the book
            }
            moveBook(step.connection(), "reserved", "shipped");
        });
        Saga<Integer> checkout = Saga.named("checkout", 1, JacksonCodecs.of(Integer.class));
        return checkout.step(reserve).step(paid).pivot(ship);
    }

    /**
     * The webhook for payments that have succeeded. Returns the HTTP status. A real one must first check the provider's
     * signature of the body.
     */
    static int receive(Coordkit kit, byte[] body) {
        try {
            Payment payment = JSON.read(body);
            // Providers repeat webhooks. So the payment's ID commits in one transaction with the signal or the refund.
            kit.inbox("payments").once("succeeded " + payment.id(), transaction -> {
                SignalOutcome outcome = kit.sagas().signal(transaction, payment.order(), PAID, payment);
                if (outcome.isRejected()) {
                    refund(kit, transaction, payment); // it is too late, or the order has another payment
                } else if (!outcome.isTaken()) {
                    throw new IllegalStateException(payment + " got " + outcome); // rolls the payment's ID back
                }
            });
            return 200;
        } catch (IOException badBody) {
            return 400;
        } catch (SQLException | RuntimeException e) {
            System.err.println("The provider must repeat its webhook: " + e);
            return 503;
        }
    }

    static void refund(Coordkit kit, Connection transaction, Payment payment) throws SQLException {
        kit.outbox().send(transaction, "refunds", null, JSON, payment);
    }

    static void moveBook(Connection connection, String from, String to) throws SQLException {
        String move = "UPDATE stock SET %1$s = %1$s - 1, %2$s = %2$s + 1 WHERE %1$s > 0".formatted(from, to);
        try (Statement sql = connection.createStatement()) {
            if (sql.executeUpdate(move) == 0) {
                throw new RefusedException("no book is " + from);
            }
        }
    }

    public static void main(String[] args) throws IOException, InterruptedException, SQLException {
        DataSource database = JdbcConnectionPool.create("jdbc:h2:mem:webhook;WRITE_DELAY=0", "", "");
        CoordkitSetup setup = Coordkit.on(database);
        Saga<Integer> checkout = checkout(setup);
        // A message can arrive twice. So a real refund sends the payment's ID to the provider as its idempotency key.
        setup.destination("refunds", message -> System.out.println("Refunded " + message.read(JSON)));
        HttpServer server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        try (Connection connection = database.getConnection();
                Statement sql = connection.createStatement();
                Coordkit kit = setup.saga(checkout).open()) {
            sql.execute("CREATE TABLE stock (free INT, reserved INT, shipped INT) AS VALUES (10, 0, 0)");
            server.createContext("/payments", http -> {
                try (http) {
                    http.sendResponseHeaders(receive(kit, http.getRequestBody().readNBytes(65_536)), -1);
                }
            });
            server.start();

            kit.sagas().start(checkout, "order-1", 1500);
            pay(server, new Payment("payment-1", "order-1", 1500));
            kit.sagas().start(checkout, "order-2", 1500).endWait("paid"); // as if 30 minutes had passed
            kit.sagas().start(checkout, "order-3", 1500).endWait("paid");
            kit.awaitIdle(Duration.ofMinutes(1));
            pay(server, new Payment("payment-3", "order-3", 1500));
            kit.awaitIdle(Duration.ofMinutes(1)); // only because this program ends afterwards

            for (String order : List.of("order-1", "order-2", "order-3")) {
                SagaStatus end = kit.sagas().find(order).orElseThrow().status();
                System.out.println(order + " is " + end.state() + (end.reason().isEmpty() ? "" : ": " + end.reason()));
            }
        } finally {
            server.stop(0);
        }
    }

    /** Stands in for the payment provider. It delivers each webhook twice. */
    static void pay(HttpServer shop, Payment payment) throws IOException, InterruptedException {
        URI webhook = URI.create("http://localhost:" + shop.getAddress().getPort() + "/payments");
        var body = HttpRequest.BodyPublishers.ofByteArray(JSON.write(payment));
        HttpRequest request = HttpRequest.newBuilder(webhook).POST(body).build();
        for (int delivery = 1; delivery <= 2; delivery++) {
            var answer = HttpClient.newHttpClient().send(request, BodyHandlers.discarding());
            System.out.println("The webhook of " + payment.id() + " got " + answer.statusCode());
        }
    }
}
