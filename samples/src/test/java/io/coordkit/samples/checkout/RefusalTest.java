package io.coordkit.samples.checkout;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assumptions.assumeThat;

import io.coordkit.samples.inventory.InventoryMain;
import io.coordkit.samples.order.OrderMain;
import io.coordkit.testkit.server.FreePort;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Every mistake in a call gives a one-line message and exit code 2. */
@Tag("slow")
@Tag("extended")
class RefusalTest {
    @TempDir
    private Path directory = Path.of("unset");

    /** An address where nothing listens. */
    private final String nowhere = "127.0.0.1:" + FreePort.find();

    private static void assertRefused(Class<?> main, List<String> arguments, String... words) {
        RunHere.of(main, arguments).assertRefused(words);
    }

    private void assertProcessRefused(Class<?> main, List<String> arguments, String... words)
            throws InterruptedException {
        try (Launched program = Launched.start(main, directory, arguments.toArray(String[]::new))) {
            program.assertRefused(words);
        }
    }

    private List<String> inventory(String redis, String... more) {
        List<String> arguments = new ArrayList<>(List.of(
                "--db-file",
                directory.resolve("inventory").toString(),
                "--products",
                Launched.PRODUCTS.toString(),
                "--redis",
                redis));
        arguments.addAll(List.of(more));
        return arguments;
    }

    private List<String> order(String redis, String... more) {
        List<String> arguments =
                new ArrayList<>(List.of("--db-file", directory.resolve("order").toString(), "--redis", redis));
        arguments.addAll(List.of(more));
        return arguments;
    }

    @Test
    void wrongFlag_isRefused() throws Exception {
        for (Class<?> main : List.of(CheckoutMain.class, OrderMain.class, InventoryMain.class)) {
            assertRefused(main, List.of("--redis", "redis://" + nowhere, "--ordres", "x"), "--ordres");
        }
        assertRefused(CheckoutMain.class, List.of("--concurrency", "many"), "--concurrency", "many");
        assertRefused(CheckoutMain.class, List.of("--order", "nowhere"), "--order", "HOST:PORT", "nowhere");
        assertRefused(OrderMain.class, order("redis://" + nowhere, "--port", "70000"), "--port", "70000");
        assertRefused(OrderMain.class, order("redis://" + nowhere, "--bind", "[nowhere]"), "--bind", "[nowhere]");
        assertRefused(OrderMain.class, order("redis://" + nowhere, "--inventory", "x:y"), "--inventory", "x:y");
        assertRefused(OrderMain.class, order("redis://" + nowhere, "--timeout", "PT0S"), "--timeout", "PT0S");
        assertRefused(InventoryMain.class, inventory("redis://" + nowhere, "--lock-ttl", "PT0S"), "--lock-ttl", "PT0S");
        assertRefused(InventoryMain.class, inventory("redis://" + nowhere, "--fence-era", "-1"), "--fence-era", "-1");
    }

    /** Without the rejection, the services would fail at their lock store, before they listen. */
    @Test
    void openAddressWithoutASecret_isRefused() {
        assumeThat(System.getenv("COORDKIT_SECRET")).isNull();
        assertRefused(OrderMain.class, order("redis://" + nowhere, "--bind=0.0.0.0"), "--bind", "COORDKIT_SECRET");
        assertRefused(
                InventoryMain.class, inventory("redis://" + nowhere, "--bind=0.0.0.0"), "--bind", "COORDKIT_SECRET");
    }

    @Test
    void wrongLockStore_isRefused() throws Exception {
        String orders = Orders.file(directory, "O", 1).toString();
        assertRefused(CheckoutMain.class, List.of("--lock", "zookeper"), "--lock", "zookeper", "zookeeper");
        assertRefused(
                CheckoutMain.class,
                List.of("--orders", orders, "--lock=etcd", "--redis", "redis://" + nowhere),
                "--redis",
                "--lock-uri");
        assertRefused(
                CheckoutMain.class,
                List.of("--orders", orders, "--lock=etcd", "--lock-uri", "zk://" + nowhere),
                "--lock-uri",
                "etcd://",
                "another scheme");
        assertRefused(CheckoutMain.class, List.of("--order", nowhere, "--lock=etcd"), "--order", "--lock");
        assertRefused(CheckoutMain.class, List.of("--console"), "--console needs --page");
        assertRefused(
                InventoryMain.class,
                List.of("--products", Launched.PRODUCTS.toString(), "--lock=etcd", "--lock-uri", "etcd://" + nowhere),
                nowhere);
        assertRefused(
                OrderMain.class,
                List.of("--db-file=" + directory.resolve("order"), "--lock=zookeeper", "--lock-uri", "zk://" + nowhere),
                nowhere);
    }

    @Test
    void missingFile_isRefused() throws Exception {
        Path missing = directory.resolve("missing.csv");
        Path orders = Orders.file(directory, "O", 1);

        assertRefused(
                CheckoutMain.class, List.of("--orders", missing.toString()), missing.toString(), "does not exist");
        assertRefused(
                CheckoutMain.class,
                List.of("--orders", orders.toString(), "--products", missing.toString()),
                missing.toString(),
                "does not exist");
        assertRefused(InventoryMain.class, List.of("--products", missing.toString()), missing.toString());
        assertRefused(
                CheckoutMain.class, List.of("--orders", Launched.PRODUCTS.toString()), "must begin with the line");
    }

    @Test
    void fileInACodePage_isRefused_untilItsEncodingIsNamed() throws Exception {
        Charset page = Charset.forName("windows-1252");
        Path orders = Files.writeString(
                directory.resolve("orders.csv"), "order_no,customer,sku,quantity\nO-1,Hélène,A,1\n", page);
        Path products =
                Files.writeString(directory.resolve("products.csv"), "sku,price_cents,stock,note\nA,1,1,Café\n", page);
        String encoding = "--encoding=windows-1252";
        String redis = "--redis=redis://" + nowhere;

        assertRefused(CheckoutMain.class, List.of("--orders=" + orders, redis), "line 2", "--encoding");
        assertRefused(InventoryMain.class, List.of("--products=" + products, redis), "line 2", "--encoding");
        // With the encoding, the programs get as far as the missing server.
        assertRefused(CheckoutMain.class, List.of("--orders=" + orders, encoding, "--order=" + nowhere), nowhere);
        assertRefused(
                CheckoutMain.class, List.of("--orders=" + orders, "--products=" + products, encoding, redis), nowhere);
        assertRefused(InventoryMain.class, List.of("--products=" + products, encoding, redis), nowhere);
    }

    @Test
    void unreachableRedis_isRefused() throws Exception {
        Path orders = Orders.file(directory, "O", 1);

        assertRefused(OrderMain.class, order("redis://" + nowhere), nowhere);
        assertRefused(InventoryMain.class, inventory("redis://" + nowhere), nowhere);
        assertThat(directory.resolve("inventory.mv.db"))
                .as("the database, in which a wrong lock store would raise the era")
                .doesNotExist();
        assertRefused(
                CheckoutMain.class,
                List.of(
                        "--orders",
                        orders.toString(),
                        "--products",
                        Launched.PRODUCTS.toString(),
                        "--redis",
                        "redis://" + nowhere),
                nowhere);
        assertRefused(OrderMain.class, order("rides://" + nowhere), "redis://", "another scheme");
    }

    @Test
    void unreachableOrderService_isRefused() throws Exception {
        Path orders = Orders.file(directory, "O", 1);

        assertRefused(CheckoutMain.class, List.of("--orders", orders.toString(), "--order", nowhere), nowhere);
    }

    @Test
    void busyPortAndBusyDatabase_areRefused() throws Exception {
        Path data = Files.createDirectory(directory.resolve("data"));
        try (DataDirectory ours = DataDirectory.kept(data);
                RedisProcess redis = RedisProcess.in(ours);
                Launched inventory = Launched.start(
                        InventoryMain.class,
                        directory,
                        inventory(redis.url(), "--port", "0").toArray(String[]::new))) {
            String busy = Integer.toString(inventory.port());

            assertRefused(
                    InventoryMain.class,
                    inventory(redis.url(), "--port", "0"),
                    "inventory",
                    "in use by another process");
            assertRefused(OrderMain.class, order(redis.url(), "--port", busy), "port " + busy, "busy");
            assertProcessRefused(
                    CheckoutMain.class,
                    List.of(
                            "--orders",
                            Orders.file(directory, "O", 1).toString(),
                            "--products",
                            Launched.PRODUCTS.toString(),
                            "--data",
                            data.toString()),
                    data.toString(),
                    "in use by another checkout");
            assertRefused(OrderMain.class, order(redis.url(), "--worker", "5000"), "--worker", "5000");
        }
    }
}
