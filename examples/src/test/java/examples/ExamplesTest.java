package examples;

import static org.assertj.core.api.Assertions.assertThat;

import io.coordkit.testkit.TooLate;
import io.coordkit.testkit.server.EtcdServer;
import io.coordkit.testkit.server.RedisServer;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.parallel.Isolated;

/** Each example does what its page says. The module coord-postgresql also runs the shop on PostgreSQL. */
@Isolated("replaces System.out")
@Tag("slow")
class ExamplesTest {

    @Test
    void facade() throws Throwable {
        try (EtcdServer etcd = EtcdServer.start()) {
            assertThat(printedBy(() -> Facade.main(new String[] {"etcd://" + etcd.address()})))
                    .map(line -> line.replaceAll("(token|event) [1-9]\\d*", "$1"))
                    .containsExactly(
                            "Fencing token",
                            "Order 1, event",
                            "Committed[gid=order-1, value=sold]",
                            "Committed[gid=transfer-1, value=moved]",
                            "{name=book, free=4, held=0}",
                            "{name=credit, free=0, held=0}",
                            "{cents=30}",
                            "{cents=170}");
        }
    }

    @Test
    void firstLock() throws Throwable {
        assertThat(printedBy(() -> FirstLock.main(new String[0]))).containsExactly("Locked sku:4711 with token 1024");
    }

    @Test
    void fencedLock() throws Throwable {
        refusesTheOldHolder();
    }

    private static void refusesTheOldHolder(String... arguments) throws Throwable {
        assertThat(printedBy(() -> FencedLock.main(arguments)))
                .map(line -> line.replaceAll("(:| with) token.*", ""))
                .containsExactly("Price 10 is written", "Price 20 is written", "Price 30 is refused");
    }

    @Test
    void nightlyJob() throws Throwable {
        runsOnOneMachine();
    }

    private static void runsOnOneMachine(String... arguments) throws Throwable {
        assertThat(printedBy(() -> NightlyJob.main(arguments)))
                .hasSize(6)
                .endsWith("web-1 ran the job", "web-2 skipped the job", "web-3 skipped the job");
    }

    @Test
    void election() throws Throwable {
        assertThat(printedBy(() -> Election.main(new String[0])))
                .contains("The leader is web-2:8080")
                .filteredOn(line -> line.startsWith("web-"))
                .map(line -> line.replaceAll(" \\d+$", "")) // other examples use the same store
                .startsWith("web-1:8080 starts its scheduler with token", "web-1:8080 stops its scheduler")
                .contains("web-2:8080 stops its scheduler");
    }

    @Test
    void locks_workOnRedisToo() throws Throwable {
        try (RedisServer redis = RedisServer.start()) {
            refusesTheOldHolder(redis.uri());
            runsOnOneMachine(redis.uri());
            assertThat(printedBy(() -> FirstLock.main(new String[] {redis.uri()})))
                    .singleElement()
                    .asString()
                    .startsWith("Locked sku:4711 with token ");
        }
    }

    @Test
    void orderIds() throws Throwable {
        assertThat(printedBy(() -> OrderIds.main(new String[0])))
                .map(line -> line.replaceAll(", event \\d+, shown as evt_\\w{14}", ""))
                .containsExactly("Order 1", "Order 2", "Order 3");
    }

    @Test
    void firstTransaction() throws Throwable {
        assertThat(printedBy(() -> FirstTransaction.main(new String[0])))
                .containsExactly(
                        "Committed[gid=order-1, value=sold]",
                        "Aborted[gid=order-2, reason=participant 'wallet' refused: no credit is left]",
                        "{name=book, free=4, held=0}",
                        "{name=credit, free=0, held=0}");
    }

    @Test
    void shop() throws Throwable {
        assertThat(printedBy(() -> Shop.main(new String[0])))
                .hasSize(6)
                .contains("Committed[gid=order-1, value=Order[id=1, customer=customer-1, books=2]]")
                .containsSubsequence("Order 1 leaves as parcel-1", "Mail to customer-1: 2 books are on their way")
                .endsWith(
                        "Aborted[gid=order-2, reason=participant 'wallet' refused: not enough is left for customer-1]",
                        "example_stock: 3 available, 0 reserved",
                        "example_wallet: 1 available, 0 reserved");
    }

    @Test
    void checkout() throws Throwable {
        List<String> lines = printedBy(() -> Checkout.main(new String[0]));
        if (lines.toString().contains("deadline") || lines.toString().contains("timeout")) {
            throw new TooLate("The default timeout was too short for this machine: " + lines, null);
        }
        assertThat(lines.stream().distinct())
                .containsExactlyInAnyOrder(
                        "Captured 3000 cents of auth-1",
                        "Committed[gid=order-1, value=auth-1]",
                        "Aborted[gid=order-2, reason=participant 'payments' refused: the card is declined]",
                        "{sku=book, cents=1500, free=8, reserved=0}");
    }

    @Test
    void grpcOrders() throws Throwable {
        assertThat(printedBy(() -> GrpcOrders.main(new String[0])))
                .map(line -> line.replaceAll(" with token \\d+", ""))
                .containsExactly(
                        "The shop listens on port 7701",
                        "The warehouse reserves for order-1",
                        "Committed[gid=order-1, value=Line[sku=book, count=2]]",
                        "The warehouse reserves for order-2",
                        "Aborted[gid=order-2, reason=participant 'wallet' refused: not enough credits]",
                        "stock: {free=3, reserved=0}",
                        "wallet: {free=1, reserved=0}");
    }

    @Test
    void transfer() throws Throwable {
        assertThat(printedBy(() -> Transfer.main(new String[0])))
                .containsExactly(
                        "Committed[gid=transfer-1, value=70]",
                        "transfer-2 is rolled back in both databases",
                        "North has 30, south has 170");
    }

    @Test
    void shipment() throws Throwable {
        assertThat(printedBy(() -> Shipment.main(new String[0])))
                .containsExactly(
                        "Charged 3000 cents (receipt-1)",
                        "Shipped to Lisbon (receipt-2)",
                        "Mailed receipt-2 (receipt-3)",
                        "order-1 is COMPLETED",
                        "order-1 is COMPLETED",
                        "Charged 7500 cents (receipt-4)",
                        "Refunded receipt-4 (receipt-5)",
                        "order-2 is COMPENSATED: the carrier does not deliver to Atlantis",
                        "8 books are left");
    }

    @Test
    void paymentWebhook() throws Throwable {
        List<String> lines = printedBy(() -> PaymentWebhook.main(new String[0]));
        String refund = "Refunded Payment[id=payment-3, order=order-3, cents=1500]";
        assertThat(lines).containsOnlyOnce(refund);
        assertThat(lines)
                .filteredOn(line -> !line.equals(refund))
                .containsExactly(
                        "The webhook of payment-1 got 200",
                        "The webhook of payment-1 got 200",
                        "The webhook of payment-3 got 200",
                        "The webhook of payment-3 got 200",
                        "order-1 is COMPLETED",
                        "order-2 is COMPENSATED: The signal 'paid' has not come in time",
                        "order-3 is COMPENSATED: The signal 'paid' has not come in time");
        assertThat(PaymentWebhookTest.stock("jdbc:h2:mem:webhook")).isEqualTo("9 free, 0 reserved, 1 shipped");
    }

    @Test
    void invoices() throws Throwable {
        assertThat(printedBy(() -> Invoices.main(new String[0])))
                .hasSize(6)
                .containsSubsequence(
                        "Shop: order-1 is committed",
                        "Shop: order-2 is rolled back, because the card is declined",
                        "Shop: order-3 is committed")
                .containsSubsequence(
                        "Billing: order-1 gets an invoice",
                        "Billing: order-1 is a duplicate",
                        "Billing: order-3 gets an invoice");
    }

    private static List<String> printedBy(Executable program) throws Throwable {
        PrintStream before = System.out;
        ByteArrayOutputStream printed = new ByteArrayOutputStream();
        System.setOut(new PrintStream(printed, true, StandardCharsets.UTF_8));
        try {
            program.execute();
        } finally {
            System.setOut(before);
        }
        return printed.toString(StandardCharsets.UTF_8).lines().toList();
    }
}
