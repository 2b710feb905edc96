package io.coordkit.compatibility;

import static org.assertj.core.api.Assertions.assertThat;

import io.coordkit.samples.checkout.CheckoutMain;
import io.coordkit.testkit.ChildJvm;
import io.coordkit.testkit.TestSize;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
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

/**
 * The current modules complete the orders in the data folders of killed samples. They run the current sample, or the
 * released one, which is the largest program compiled against the released modules.
 */
@Tag("compatibility")
class SampleTest {
    private static final Duration LONG_ENOUGH = Duration.ofMinutes(4);
    private static final Path INPUT = Path.of("../samples/data").toAbsolutePath();
    private static final String BALANCED = "Ledger balanced: ";
    private static final String CURRENT = System.getProperty("java.class.path");

    @TempDir
    private Path directory;

    /** The release that has stored the folder, the kind of transactions, and the sample that continues. */
    private static List<Arguments> upgrades() {
        if (!TestSize.isFull()) {
            return List.of(
                    Arguments.of(Released.LAST, "tcc", "current"),
                    Arguments.of(Released.LAST, "tcc", "released"),
                    Arguments.of(Released.SECOND, "2pc", "released"));
        }
        List<Arguments> upgrades = new ArrayList<>();
        for (String release : Released.ALL) {
            for (String transactions : List.of("tcc", "2pc")) {
                upgrades.add(Arguments.of(release, transactions, "current"));
                upgrades.add(Arguments.of(release, transactions, "released"));
            }
        }
        return upgrades;
    }

    /**
     * The sample had not reached the last orders of its file. A released sample also gets its open orders again, as from
     * a client that retries. Its audit can report a breach if it resumes such an order in the background meanwhile.
     */
    @ParameterizedTest
    @MethodSource("upgrades")
    void storedOrders_areCompleted_andNewOnesPlaced(String release, String transactions, String sample)
            throws Exception {
        Path archive = Released.data(release, "sample-" + transactions + ".zip");
        unpack(archive, "data");
        Set<String> retried = sample.equals("current") ? Set.of() : openOrders(archive);
        Stream<String> orders = Files.readAllLines(INPUT.resolve("orders.csv")).stream()
                .skip(1)
                .filter(line ->
                        TestSize.isFull() || line.compareTo("O-02361") >= 0 || retried.contains(line.split(",", 2)[0]));

        String classPath = sample.equals("current") ? CURRENT : Released.classPathOfSample(release);
        assertThat(checkout(classPath, transactions, orders, INPUT.resolve("products.csv")))
                .as("more orders than the 40 new ones")
                .containsPattern(BALANCED + "[0-9,]{3,} orders");
    }

    /**
     * Half of the orders are for salt, which was soon out of stock. Release 1 did not store this reason, so the
     * current sample answers such an order with another kind of reason.
     */
    @Test
    void cancelledOrdersOfTheFirstRelease_stayCancelled() throws Exception {
        unpack(Released.data(Released.FIRST, "sample-cancelled.zip"), "data");
        Stream<String> orders = IntStream.range(0, 100)
                .mapToObj(i -> "R-" + i + ",C-" + i % 7 + (i % 2 == 0 ? ",tea," : ",salt,") + (1 + i % 3));
        Path products = Files.write(
                directory.resolve("products.csv"), List.of("sku,price_cents,stock", "tea,250,10000", "salt,90,5"));

        assertThat(checkout(CURRENT, "tcc", orders, products))
                .contains(BALANCED)
                .containsPattern("[0-9]+ cancelled \\(.*other: [1-9]");
    }

    /** Reads a copy, so that the sample is the first to open the files of the killed process. */
    private Set<String> openOrders(Path archive) throws IOException, SQLException {
        Set<String> open = new HashSet<>();
        try (Connection copy = DriverManager.getConnection(
                        "jdbc:h2:" + unpack(archive, "copy").resolve("order-db"));
                Statement statement = copy.createStatement();
                ResultSet rows =
                        statement.executeQuery("SELECT order_no FROM orders WHERE state IN ('PENDING', 'PLACING')")) {
            while (rows.next()) {
                open.add(rows.getString(1));
            }
        }
        return open;
    }

    private Path unpack(Path archive, String folder) throws IOException {
        Path data = Files.createDirectory(directory.resolve(folder));
        try (ZipInputStream files = new ZipInputStream(Files.newInputStream(archive))) {
            for (ZipEntry file = files.getNextEntry(); file != null; file = files.getNextEntry()) {
                Files.copy(files, data.resolve(file.getName()));
            }
        }
        return data;
    }

    private String checkout(String classPath, String transactions, Stream<String> orders, Path products)
            throws IOException {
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
        try (ChildJvm checkout = ChildJvm.startOn(classPath, CheckoutMain.class, output, arguments)) {
            assertThat(checkout.waitFor(LONG_ENOUGH))
                    .as("%s", Files.readString(output))
                    .hasValue(0);
        }
        return Files.readString(output);
    }
}
