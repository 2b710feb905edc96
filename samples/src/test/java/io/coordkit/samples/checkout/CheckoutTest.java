package io.coordkit.samples.checkout;

import static org.assertj.core.api.Assertions.assertThat;

import io.coordkit.samples.service.TxKind;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

@Tag("slow")
class CheckoutTest {
    @TempDir
    private Path data = Path.of("unset");

    @Test
    void linesWithMistakes_areNamedAndCounted_andTheOtherOrdersArePlaced() throws Exception {
        Path orders = Orders.file(
                data,
                "orders",
                List.of(
                        "order_no,customer,sku,quantity",
                        "O-1,ann,SKU-010,2",
                        "O-1,ann,SKU-999,2",
                        "O-2,bob,SKU-011",
                        "O-3,cid,SKU-012,none",
                        "O-4,dan,SKU-010,1",
                        "O-5,eve,SKU-010,1000000"));

        RunHere checkout;
        try (ServicesHere services = ServicesHere.start(data)) {
            checkout = services.checkout(orders);
        }

        List<String> out = checkout.assertBalanced();
        checkout.assertInTime();
        assertThat(checkout.err())
                .hasSize(3)
                .anyMatch(line -> line.startsWith("orders.csv:3: rejected: unknown sku 'SKU-999'"))
                .anyMatch(line -> line.startsWith("orders.csv:4: rejected: has 3 fields"))
                .anyMatch(line -> line.startsWith("orders.csv:5: rejected: quantity"));
        assertThat(out)
                .anyMatch(
                        line -> line.contains(
                                "1 confirmed, 1 cancelled (out of stock: 1), 0 without an answer; 3 lines rejected, so 1 orders"));
        assertThat(out.get(out.size() - 1)).contains("2 orders = 1 confirmed + 1 cancelled");
    }

    @Test
    void runThatPlacedNothing_saysSo_andFails() throws Exception {
        String header = "order_no,customer,sku,quantity";
        try (ServicesHere services = ServicesHere.start(data)) {
            assertNothingPlaced(
                    services, Orders.file(data, "bad", List.of(header, "O-1,ann,SKU-999,2")), "without a mistake");
            assertNothingPlaced(
                    services, Orders.file(data, "much", List.of(header, "O-2,ann,SKU-010,1000000")), "was confirmed");
            List<String> out = assertNothingPlaced(
                    services, Orders.file(data, "reused", List.of(header, "O-2,carl,SKU-011,9")), "was confirmed");
            assertThat(out).anyMatch(line -> line.contains("Order O-2 was refused: ALREADY_EXISTS"));
        }
    }

    private static List<String> assertNothingPlaced(ServicesHere services, Path orders, String why) {
        RunHere checkout = services.checkout(orders);
        assertThat(checkout.exit()).as("%s", checkout.out()).isEqualTo(1);
        assertThat(checkout.printed())
                .last()
                .asString()
                .startsWith("Nothing was placed: ")
                .contains(why);
        return checkout.out();
    }

    /** {@link PageTest} and {@code make demo} also kill the inventory. */
    @ParameterizedTest
    @EnumSource
    @Tag("soak")
    void inventoryKilledDuringTheRun_isReported_andTheSameOrdersGetTheirFirstOutcomeAgain(TxKind kind)
            throws Exception {
        Path orders = Orders.file(data, "K", 150);
        String tx = "--tx=" + kind;

        List<String> first =
                RunHere.checkout(data, orders, "--kill-inventory", tx).assertBalanced();
        assertThat(first)
                .anyMatch(line -> line.startsWith("Killed inventory (kill -9"))
                .anyMatch(line -> line.startsWith("Inventory runs again"));

        try (ServicesHere services = ServicesHere.start(data, List.of("--lock=memory", tx))) {
            assertThat(services.checkout(orders).assertBalanced()).last().isEqualTo(first.get(first.size() - 1));
        }
    }

    @Test
    void help_namesEveryDefault() {
        RunHere help = RunHere.of(CheckoutMain.class, List.of("--help"));

        assertThat(help.exit()).isZero();
        assertThat(String.join("\n", help.out()))
                .contains("--order", "--orders", "--products", "--data", "--redis", "--kill-inventory")
                .contains("data/orders.csv", "data/products.csv", "Default: 16", "Default: PT1M");
    }
}
