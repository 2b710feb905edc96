package io.coordkit.samples.checkout;

import static org.assertj.core.api.Assertions.assertThat;

import io.coordkit.testkit.server.PostgreSqlServer;
import io.coordkit.testkit.server.Servers;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs the sample on PostgreSQL. {@link MySqlTest} also checks the options. */
class PostgreSqlTest {
    private static final PostgreSqlServer SERVER = Servers.shared().postgreSql();
    private static final int ORDERS = 30;

    @TempDir
    private Path directory = Path.of("unset");

    /** In {@code make test}, {@link SeveralInventoriesTest} runs TCC on PostgreSQL. */
    @Test
    @Tag("soak")
    void severalInventories_balance() throws Exception {
        String orders = SERVER.createDatabase("orders_tcc");
        String inventory = SERVER.createDatabase("inventory_tcc");
        List<String> options = account(orders);
        options.addAll(List.of(
                "--order-db=" + place(orders),
                "--inventory-db=" + place(inventory),
                "--inventories=2",
                "--register=etcd://" + Servers.shared().etcd().address()));
        Path data = Files.createDirectories(directory.resolve("data"));

        RunHere.checkout(data, Orders.file(directory, "tcc", ORDERS), options.toArray(String[]::new))
                .assertBalanced();

        assertStored(orders);
    }

    @Test
    void twoPhase_balances_andLeavesNothingPrepared() throws Exception {
        String orders = SERVER.createDatabase("orders_2pc");
        String inventory = SERVER.createDatabase("inventory_2pc");
        List<String> both = account(orders);
        both.addAll(List.of("--tx=2pc", "--lock=memory"));

        try (ServicesHere services = ServicesHere.start(
                List.of("--db-url=" + place(inventory)), List.of("--db-url=" + place(orders)), both)) {
            services.checkout(Orders.file(directory, "2pc", ORDERS)).assertBalanced();
        }

        assertStored(orders);
        assertThat(number(orders, "SELECT COUNT(*) FROM pg_prepared_xacts WHERE database LIKE '%\\_2pc'"))
                .as("prepared branches")
                .isZero();
    }

    private List<String> account(String url) throws IOException {
        Path password = Files.writeString(directory.resolve("password"), parameter(url, "password"));
        return new ArrayList<>(
                List.of("--db=postgresql", "--db-user=" + parameter(url, "user"), "--db-password-file=" + password));
    }

    private static void assertStored(String orders) throws SQLException {
        assertThat(number(orders, "SELECT COUNT(*) FROM orders WHERE state <> 'PENDING'"))
                .isEqualTo(ORDERS);
    }

    private static String place(String url) {
        return url.substring(0, url.indexOf('?'));
    }

    private static String parameter(String url, String name) {
        return url.replaceFirst(".*[?&]" + name + "=([^&]*).*", "$1");
    }

    private static int number(String url, String query) throws SQLException {
        try (Connection connection = DriverManager.getConnection(url);
                Statement statement = connection.createStatement();
                ResultSet rows = statement.executeQuery(query)) {
            rows.next();
            return rows.getInt(1);
        }
    }
}
