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
import java.util.zip.ZipEntry;
import java.util.zip.ZipInputStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** The current sample completes the orders in the data folders of killed samples of each release. */
@Tag("compatibility")
class SampleTest {
    private static final Duration LONG_ENOUGH = Duration.ofMinutes(4);
    private static final Path INPUT = Path.of("../samples/data").toAbsolutePath();
    private static final String BALANCED = "Ledger balanced: ";

    @TempDir
    private Path directory;

    /** Each folder takes three JVMs. Other tests open the library's formats of the releases in between. */
    private static Stream<Arguments> folders() {
        List<Integer> releases = TestSize.isFull() ? Released.ALL : List.of(1, Released.LAST);
        return releases.stream().flatMap(release -> Stream.of("tcc", "2pc").map(kind -> Arguments.of(release, kind)));
    }

    /** The sample had not reached the last orders of its file. */
    @ParameterizedTest
    @MethodSource("folders")
    void storedOrders_areCompleted_andNewOnesPlaced(int release, String transactions) throws Exception {
        unpack(Released.data(release, "sample-" + transactions + ".zip"));
        Stream<String> orders = Files.readAllLines(INPUT.resolve("orders.csv")).stream()
                .skip(1)
                .filter(line -> TestSize.isFull() || line.compareTo("O-02361") >= 0);

        assertThat(checkout(transactions, orders, INPUT.resolve("products.csv")))
                .as("more orders than the 40 new ones")
                .containsPattern(BALANCED + "[0-9,]{3,} orders");
    }

    /**
     * Half of the orders are for salt, which was soon out of stock. Release 1 did not store this reason, so the
     * current sample answers such an order with another kind of reason.
     */
    @Test
    void cancelledOrdersOfTheFirstRelease_stayCancelled() throws Exception {
        unpack(Released.data(1, "sample-cancelled.zip"));
        Stream<String> orders = IntStream.range(0, 100)
                .mapToObj(i -> "R-" + i + ",C-" + i % 7 + (i % 2 == 0 ? ",tea," : ",salt,") + (1 + i % 3));
        Path products = Files.write(
                directory.resolve("products.csv"), List.of("sku,price_cents,stock", "tea,250,10000", "salt,90,5"));

        assertThat(checkout("tcc", orders, products))
                .contains(BALANCED)
                .containsPattern("[0-9]+ cancelled \\(.*other: [1-9]");
    }

    private void unpack(Path archive) throws IOException {
        Path data = Files.createDirectory(directory.resolve("data"));
        try (ZipInputStream files = new ZipInputStream(Files.newInputStream(archive))) {
            for (ZipEntry file = files.getNextEntry(); file != null; file = files.getNextEntry()) {
                Files.copy(files, data.resolve(file.getName()));
            }
        }
    }

    private String checkout(String transactions, Stream<String> orders, Path products) throws IOException {
        Path file = Files.write(
                directory.resolve("orders.csv"),
                Stream.concat(Stream.of("order_no,customer,sku,quantity"), orders)
                        .toList());
        String[] arguments = {
            "--data", directory.resolve("data").toString(),
            "--orders", file.toString(),
            "--products", products.toString(),
            "--tx", transactions
        };
        Path output = directory.resolve("output.txt");
        try (ChildJvm checkout = ChildJvm.start(CheckoutMain.class, output, arguments)) {
            assertThat(checkout.waitFor(LONG_ENOUGH))
                    .as("%s", Files.readString(output))
                    .hasValue(0);
        }
        return Files.readString(output);
    }
}
