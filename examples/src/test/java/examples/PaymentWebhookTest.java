package examples;

import static org.assertj.core.api.Assertions.assertThat;

import examples.PaymentWebhook.Payment;
import io.coordkit.Coordkit;
import io.coordkit.CoordkitSetup;
import io.coordkit.saga.Saga;
import java.nio.charset.StandardCharsets;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CopyOnWriteArrayList;
import org.h2.jdbcx.JdbcConnectionPool;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Users copy this webhook. So it must also be right in the cases that its program does not show. */
@Tag("slow")
class PaymentWebhookTest {
    private final String url = "jdbc:h2:mem:" + UUID.randomUUID() + ";WRITE_DELAY=0";
    private final JdbcConnectionPool database = JdbcConnectionPool.create(url, "", "");
    private final List<String> refunds = new CopyOnWriteArrayList<>();
    private final CoordkitSetup setup = Coordkit.on(database);
    private final Saga<Integer> checkout = PaymentWebhook.checkout(setup);
    private final Coordkit kit = setup.saga(checkout)
            .destination(
                    "refunds",
                    message -> refunds.add(message.read(PaymentWebhook.JSON).id()))
            .open();

    @BeforeEach
    void storeOneBook() throws SQLException {
        try (Connection connection = database.getConnection();
                Statement sql = connection.createStatement()) {
            sql.execute("CREATE TABLE stock (free INT, reserved INT, shipped INT) AS VALUES (1, 0, 0)");
        }
    }

    @AfterEach
    void close() {
        kit.close();
        database.dispose();
    }

    @Test
    void aPaymentBeforeItsOrder_gets503_andItsRepeatIsTaken() throws Exception {
        assertThat(pay("payment-1", "order-1", 1500)).isEqualTo(503);
        kit.sagas().start(checkout, "order-1", 1500);
        assertThat(pay("payment-1", "order-1", 1500)).isEqualTo(200);

        assertEnd("0 free, 0 reserved, 1 shipped");
    }

    @Test
    void aSecondPayment_isRefundedOnce() throws Exception {
        kit.sagas().start(checkout, "order-1", 1500);
        for (String payment : List.of("payment-1", "payment-2", "payment-2", "payment-1")) {
            assertThat(pay(payment, "order-1", 1500)).isEqualTo(200);
        }

        assertEnd("0 free, 0 reserved, 1 shipped", "payment-2");
    }

    @Test
    void aWrongAmount_isRefundedOnce_andTheBookIsReleased() throws Exception {
        kit.sagas().start(checkout, "order-1", 1500);
        assertThat(pay("payment-1", "order-1", 15)).isEqualTo(200);
        assertEnd("1 free, 0 reserved, 0 shipped", "payment-1");

        assertThat(pay("payment-1", "order-1", 15)).isEqualTo(200);
        assertEnd("1 free, 0 reserved, 0 shipped", "payment-1");
    }

    @Test
    void aPaymentForASoldOutBook_isRefunded() throws Exception {
        kit.sagas().start(checkout, "order-1", 1500);
        assertEnd("0 free, 1 reserved, 0 shipped");
        kit.sagas().start(checkout, "order-2", 1500);
        assertThat(pay("payment-2", "order-2", 1500)).isEqualTo(200);

        assertEnd("0 free, 1 reserved, 0 shipped", "payment-2");
    }

    @Test
    void aBadBody_gets400() throws Exception {
        kit.sagas().start(checkout, "order-1", 1500);
        assertThat(List.of(
                        "",
                        "paid",
                        "null",
                        "{}",
                        "{'id':'payment-1','cents':1500}",
                        "{'id':'payment-1','order':'order-1'}",
                        "{'id':'payment-1','order':'order 1','cents':1500}",
                        "{'id':'','order':'order-1','cents':1500}",
                        "{'id':'payment-1','order':'order-1','cents':1500"))
                .allSatisfy(body -> assertThat(PaymentWebhook.receive(
                                kit, body.replace('\'', '"').getBytes(StandardCharsets.UTF_8)))
                        .isEqualTo(400));

        assertEnd("0 free, 1 reserved, 0 shipped");
    }

    private int pay(String id, String order, int cents) {
        return PaymentWebhook.receive(kit, PaymentWebhook.JSON.write(new Payment(id, order, cents)));
    }

    private void assertEnd(String stock, String... refunded) throws InterruptedException, SQLException {
        kit.awaitIdle(Duration.ofMinutes(1));
        assertThat(stock(url)).isEqualTo(stock);
        assertThat(refunds).containsExactly(refunded);
    }

    static String stock(String url) throws SQLException {
        try (Connection connection = DriverManager.getConnection(url, "", "");
                Statement sql = connection.createStatement();
                ResultSet row = sql.executeQuery("SELECT free, reserved, shipped FROM stock")) {
            row.next();
            return row.getInt(1) + " free, " + row.getInt(2) + " reserved, " + row.getInt(3) + " shipped";
        }
    }
}
