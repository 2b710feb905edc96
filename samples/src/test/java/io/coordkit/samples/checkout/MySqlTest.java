package io.coordkit.samples.checkout;

import static org.assertj.core.api.Assertions.assertThat;

import io.coordkit.samples.inventory.InventoryMain;
import io.coordkit.samples.order.OrderMain;
import io.coordkit.testkit.TestSize;
import io.coordkit.testkit.server.FreePort;
import io.coordkit.testkit.server.MariaDbServer;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Runs the sample on a MariaDB server, with an account that has a password and two databases. */
@Tag("slow")
@Tag("extended")
class MySqlTest {
    private static final int ORDERS = TestSize.of(20, 80);
    private static final String PASSWORD = "s3cret;word'";

    private static MariaDbServer server = MariaDbServer.start();

    @TempDir
    private Path directory = Path.of("unset");

    @BeforeAll
    static void createAccount() throws SQLException {
        execute("CREATE USER ann@'%' IDENTIFIED BY '" + PASSWORD.replace("'", "''") + "'");
    }

    @AfterAll
    static void stop() {
        server.close();
    }

    private static void execute(String sql) throws SQLException {
        try (Connection connection = DriverManager.getConnection(server.jdbcUrl(""));
                Statement statement = connection.createStatement()) {
            statement.execute(sql);
        }
    }

    private static String url(String database) {
        return "jdbc:mysql://" + server.address() + "/" + database;
    }

    private static String database(String name) throws SQLException {
        server.createDatabase(name);
        execute("GRANT ALL ON " + name + ".* TO ann@'%'");
        return url(name);
    }

    private Path passwordFile(String password) throws IOException {
        return Files.writeString(directory.resolve("password"), password + "\n");
    }

    private RunHere checkout(String label, int orders, String... more) throws Exception {
        List<String> flags = new ArrayList<>(List.of(
                "--db=mysql",
                "--order-db",
                database("orders_" + label),
                "--inventory-db",
                database("inventory_" + label),
                "--db-user=ann",
                "--db-password-file",
                passwordFile(PASSWORD).toString()));
        flags.addAll(List.of(more));
        Path data = Files.createDirectories(directory.resolve("data"));
        return RunHere.checkout(data, Orders.file(directory, label, orders), flags.toArray(String[]::new));
    }

    /** Both services in this process, on the same databases as {@link #checkout}. */
    private ServicesHere services(String label, String tx) throws Exception {
        return ServicesHere.start(
                List.of("--db-url=" + database("inventory_" + label)),
                List.of("--db-url=" + database("orders_" + label)),
                List.of(
                        "--db=mysql",
                        "--db-user=ann",
                        "--db-password-file=" + passwordFile(PASSWORD),
                        "--lock=memory",
                        tx));
    }

    @Test
    @Tag("soak")
    void tcc_withInventoryKilled_balances_andSoDoesTheSecondRun() throws Exception {
        List<String> first = checkout("tcc", ORDERS, "--kill-inventory").assertBalanced();
        assertThat(first).anyMatch(line -> line.startsWith("Killed inventory (kill -9"));
        try (ServicesHere services = services("tcc", "--tx=tcc")) {
            assertThat(services.checkout(Orders.file(directory, "tcc", ORDERS)).assertBalanced())
                    .as("the first outcomes stay")
                    .last()
                    .isEqualTo(first.get(first.size() - 1));
        }
        assertDataIsOnTheServer("tcc", ORDERS);
    }

    @Test
    @Tag("soak")
    void twoPhase_withInventoryKilled_balances_andLeavesNothingPrepared() throws Exception {
        assertThat(checkout("xa", ORDERS, "--tx=2pc", "--kill-inventory").assertBalanced())
                .anyMatch(line -> line.startsWith("Killed inventory (kill -9"));
        assertDataIsOnTheServer("xa", ORDERS);
        assertThat(rows("inventory_xa", "SELECT 1 FROM coordkit_xa_guard"))
                .as("branches that the database has committed")
                .isPositive();
        assertNothingIsPrepared();
    }

    @ParameterizedTest
    @ValueSource(strings = {"tcc", "2pc", "3pc"})
    void eachKind_balances_andLeavesNothingPrepared(String kind) throws Exception {
        String label = "here_" + kind;
        try (ServicesHere services = services(label, "--tx=" + kind)) {
            services.checkout(Orders.file(directory, label, ORDERS)).assertBalanced();
        }
        assertStored(label, ORDERS);
        assertNothingIsPrepared();
    }

    private static int rows(String database, String sql) throws SQLException {
        try (Connection connection = DriverManager.getConnection(server.jdbcUrl(database));
                Statement statement = connection.createStatement();
                ResultSet rows = statement.executeQuery(sql)) {
            int count = 0;
            while (rows.next()) {
                count++;
            }
            return count;
        }
    }

    private static void assertNothingIsPrepared() throws SQLException {
        List<String> prepared = new ArrayList<>();
        try (Connection connection = DriverManager.getConnection(server.jdbcUrl(""));
                Statement statement = connection.createStatement();
                ResultSet rows = statement.executeQuery("XA RECOVER")) {
            while (rows.next()) {
                prepared.add(rows.getString("data"));
            }
        }
        assertThat(prepared).as("prepared branches").isEmpty();
    }

    private static void assertStored(String label, int orders) throws SQLException {
        assertThat(rows("orders_" + label, "SELECT 1 FROM orders WHERE state <> 'PENDING'"))
                .isEqualTo(orders);
    }

    /** Checks that the data is only on the server and that no file contains the password. */
    private void assertDataIsOnTheServer(String label, int orders) throws Exception {
        assertStored(label, orders);
        try (Stream<Path> files = Files.walk(directory.resolve("data"))) {
            for (Path file : files.filter(Files::isRegularFile).toList()) {
                assertThat(file.toString()).doesNotEndWith(".mv.db");
                assertThat(Files.readString(file, StandardCharsets.ISO_8859_1))
                        .as("%s", file)
                        .doesNotContain(PASSWORD);
            }
        }
    }

    private static void assertRefused(Class<?> main, List<String> arguments, String... words) {
        RunHere refused = RunHere.of(main, arguments);
        refused.assertRefused(words);
        refused.assertDoesNotTell("wr0ng");
    }

    @Test
    void wrongDatabase_isRefused() throws Exception {
        String password = passwordFile("wr0ng").toString();
        List<String> inventory = List.of(
                "--products=" + Launched.PRODUCTS,
                "--lock=memory",
                "--db=mysql",
                "--db-url=" + url("inventory_w"),
                "--db-user=ann");
        assertRefused(InventoryMain.class, inventory, "--db-url", url("inventory_w"), "Access denied", "ann");
        List<String> checkout = List.of(
                "--orders",
                Orders.file(directory, "W", 1).toString(),
                "--products",
                Launched.PRODUCTS.toString(),
                "--lock=memory",
                "--db=mysql",
                "--order-db",
                url("orders_w"),
                "--inventory-db",
                url("inventory_w"),
                "--db-user=ann",
                "--db-password-file",
                password);
        assertRefused(CheckoutMain.class, checkout, "--db-url", url("inventory_w"), "Access denied", "ann");
    }

    @Test
    void contradictingFlags_areRefused() throws Exception {
        String here = url("orders_x");
        for (Class<?> main : List.of(CheckoutMain.class, OrderMain.class, InventoryMain.class)) {
            assertRefused(main, List.of("--db", "oracle"), "--db", "oracle", "h2", "mysql");
        }
        assertRefused(CheckoutMain.class, List.of("--db=mysql"), "--db=mysql", "--order-db", "jdbc:mysql://");
        assertRefused(CheckoutMain.class, List.of("--db=mysql", "--order-db", here), "--db=mysql", "--inventory-db");
        assertRefused(CheckoutMain.class, List.of("--order-db", here), "--order-db", "--db=h2", here);
        assertRefused(CheckoutMain.class, List.of("--db-user", "ann"), "--db-user", "--db=h2", "ann");
        assertRefused(
                CheckoutMain.class,
                List.of("--db=mysql", "--order", "127.0.0.1:" + FreePort.find()),
                "--db",
                "--order");
        assertRefused(
                CheckoutMain.class,
                List.of("--db=mysql", "--order-db", here, "--inventory-db", here + "?user=ann"),
                "--order-db",
                "--inventory-db",
                "two databases",
                here);
        assertRefused(
                CheckoutMain.class,
                List.of("--db=mysql", "--order-db", here + "?password=wr0ng", "--inventory-db", url("y")),
                "--order-db",
                here,
                "COORDKIT_DB_PASSWORD");
        assertRefused(OrderMain.class, List.of("--db=mysql"), "--db=mysql", "--db-url", "jdbc:mysql://");
        assertRefused(OrderMain.class, List.of("--db-url", here), "--db-url", "--db=h2", here);
        assertRefused(
                OrderMain.class,
                List.of("--db=mysql", "--db-url", here, "--db-file", "some-file"),
                "--db-file",
                "--db=mysql",
                "some-file");
        assertRefused(
                OrderMain.class,
                List.of("--db=mysql", "--db-url", here + "?user=bob", "--db-user", "ann"),
                "--db-url",
                here,
                "--db-user",
                "ann");
    }
}
