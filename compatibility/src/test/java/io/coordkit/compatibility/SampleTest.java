package io.coordkit.compatibility;

import static org.assertj.core.api.Assertions.assertThat;

import io.coordkit.samples.checkout.CheckoutMain;
import io.coordkit.testkit.ChildJvm;
import io.coordkit.testkit.TestSize;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** The released sample, which is the largest program compiled against the released modules. */
class SampleTest {
    private static final Duration LONG_ENOUGH = Duration.ofMinutes(4);
    private static final int ORDERS = 80;

    /** So many that a checkout is killed before it has placed all, even if this test stands still for a while. */
    private static final int TOO_MANY = 2_000;

    /**
     * The released sample is killed after it has cancelled so many orders. A checkout places 16 orders at the same time,
     * so it has stored the end of at least four of these.
     */
    private static final int CANCELLED = 20;

    private static final String BALANCED = "Ledger balanced: ";

    @TempDir
    private Path directory;

    /** The kinds of transactions, and the version of the sample that continues on the current modules. */
    private static List<Arguments> upgrades() {
        return TestSize.everyNth(
                4,
                0,
                List.of(
                        Arguments.of("tcc", "current"),
                        Arguments.of("tcc", "released"),
                        Arguments.of("2pc", "current"),
                        Arguments.of("2pc", "released")));
    }

    /**
     * Half of the orders are for salt, which is soon out of stock. The released sample did not store this reason, so the
     * current one answers such an order with another kind of reason.
     */
    @ParameterizedTest
    @MethodSource("upgrades")
    void currentModules_completeTheOrdersOfAKilledReleasedSample(String transactions, String sample) throws Exception {
        Path output = directory.resolve("released.txt");
        try (ChildJvm released =
                ChildJvm.startOn(Released.classPath(), CheckoutMain.class, output, arguments(transactions, TOO_MANY))) {
            Path log = directory.resolve("data/order.log");
            while (cancelledIn(log) < CANCELLED) {
                assertThat(released.waitFor(Duration.ofMillis(20)))
                        .as("%s", output)
                        .isEmpty();
            }
            released.kill9WithChildren();
        }

        boolean isCurrent = sample.equals("current");
        String classPath = isCurrent ? System.getProperty("java.class.path") : Released.classPathOfSample();
        assertThat(checkout(classPath, transactions))
                .contains(BALANCED)
                .containsPattern(isCurrent ? "[0-9]+ cancelled \\(.*other: [1-9]" : "[0-9]+ cancelled");
    }

    private static long cancelledIn(Path log) throws IOException {
        return Files.exists(log)
                ? Files.readAllLines(log).stream()
                        .filter(line -> line.contains(" decided ABORT "))
                        .count()
                : 0;
    }

    private String checkout(String classPath, String transactions) throws Exception {
        Path output = directory.resolve("output.txt");
        try (ChildJvm checkout =
                ChildJvm.startOn(classPath, CheckoutMain.class, output, arguments(transactions, ORDERS))) {
            assertThat(checkout.waitFor(LONG_ENOUGH)).as("%s", output).hasValue(0);
        }
        return Files.readString(output);
    }

    private String[] arguments(String transactions, int count) throws Exception {
        List<String> lines = Stream.concat(
                        Stream.of("order_no,customer,sku,quantity"),
                        IntStream.range(0, count)
                                .mapToObj(i ->
                                        "R-" + i + ",C-" + i % 7 + (i % 2 == 0 ? ",tea," : ",salt,") + (1 + i % 3)))
                .toList();
        Path orders = Files.write(directory.resolve("orders.csv"), lines);
        Path products = Files.write(
                directory.resolve("products.csv"), List.of("sku,price_cents,stock", "tea,250,10000", "salt,90,5"));
        return new String[] {
            "--data", directory.resolve("data").toString(),
            "--orders", orders.toString(),
            "--products", products.toString(),
            "--tx", transactions
        };
    }
}
