package io.coordkit.samples.checkout;

import static org.assertj.core.api.Assertions.assertThat;

import io.coordkit.samples.gateway.Gateway;
import io.coordkit.samples.gateway.GatewayOptions;
import io.coordkit.samples.gateway.Services;
import io.coordkit.samples.service.GrpcServer;
import io.coordkit.samples.service.Lifetime;
import io.coordkit.testkit.Patiently;
import io.coordkit.testkit.server.PostgreSqlServer;
import io.coordkit.testkit.server.RedisServer;
import io.coordkit.testkit.server.Servers;
import io.coordkit.testkit.server.TcpProxy;
import io.grpc.health.v1.HealthCheckRequest;
import io.grpc.health.v1.HealthCheckResponse.ServingStatus;
import io.grpc.health.v1.HealthGrpc;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs the sample on PostgreSQL. {@link MySqlTest} also checks the options. */
@Tag("slow")
@Tag("extended")
class PostgreSqlTest {
    private static final PostgreSqlServer SERVER = Servers.shared().postgreSql();
    private static final int ORDERS = 30;
    private static final HttpClient HTTP = HttpClient.newHttpClient();

    @TempDir
    private Path directory = Path.of("unset");

    /** In {@code make test-extended}, {@link SeveralInventoriesTest} runs TCC on PostgreSQL. */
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

    @Test
    void health_followsTheStores_andTextThatCannotBeStoredIsNoOutage() throws Exception {
        String inventory = SERVER.createDatabase("inventory_health");
        String orders = "orders_latin1_" + ProcessHandle.current().pid();
        execute(inventory, "CREATE DATABASE " + orders + " ENCODING 'LATIN1' LOCALE 'C' TEMPLATE template0");
        RedisServer redis = Servers.shared().redis();
        try (Lifetime lifetime = new Lifetime()) {
            TcpProxy locks = lifetime.owns(TcpProxy.to(redis.port()));
            List<String> both = account(inventory);
            both.add("--redis=redis://" + locks.address());
            ServicesHere services = lifetime.owns(ServicesHere.start(
                    List.of("--db-url=" + place(inventory)),
                    List.of("--db-url=" + place(inventory).replaceFirst("[^/]*$", orders)),
                    both));
            services.client();
            Gateway gateway = lifetime.owns(Gateway.start(
                    GatewayOptions.local(0), new Services(services.order(), services.inventory()), Optional.empty()));
            String order =
                    "{\"orderNo\": \"A\", \"customer\": \"%s\", \"lines\": [{\"sku\": \"SKU-001\", \"quantity\": 1}]}";
            String delivery = "{\"deliveryNo\": \"D\", \"lines\": [{\"sku\": \"\\u0000\", \"quantity\": 1}]}";

            assertThat(send(gateway, "orders", order.replace("%s", "a\\u0000b")))
                    .startsWith("400")
                    .contains("U+0000");
            assertThat(send(gateway, "orders", order.replace("%s", "店")))
                    .startsWith("400")
                    .contains("encoding");
            assertThat(send(gateway, "deliveries", delivery)).startsWith("400");

            execute(inventory, "ALTER DATABASE " + orders + " ALLOW_CONNECTIONS false");
            execute(
                    inventory,
                    "SELECT pg_terminate_backend(pid) FROM pg_stat_activity WHERE datname = '" + orders + "'");
            locks.cut();
            awaitHealth(gateway, "503 .*NOT_SERVING.*NOT_SERVING.*");
            HealthCheckRequest liveness = HealthCheckRequest.newBuilder()
                    .setService(GrpcServer.LIVENESS)
                    .build();
            assertThat(HealthGrpc.newBlockingStub(services.order())
                            .check(liveness)
                            .getStatus())
                    .isEqualTo(ServingStatus.SERVING);

            execute(inventory, "ALTER DATABASE " + orders + " ALLOW_CONNECTIONS true");
            locks.mend();
            awaitHealth(gateway, "200 .*");
        }
    }

    private static void awaitHealth(Gateway gateway, String pattern) {
        Patiently.await(
                "health " + pattern,
                Duration.ofMinutes(1),
                () -> send(gateway, "health", "").matches(pattern));
    }

    /** Returns the status and the body of the answer. An empty body means GET. */
    private static String send(Gateway gateway, String path, String body) {
        HttpRequest request = HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + gateway.port() + "/api/" + path))
                .header("Content-Type", "application/json")
                .method(body.isEmpty() ? "GET" : "POST", BodyPublishers.ofString(body))
                .build();
        HttpResponse<String> answer =
                HTTP.sendAsync(request, BodyHandlers.ofString()).join();
        return answer.statusCode() + " " + answer.body();
    }

    private static void execute(String url, String sql) throws SQLException {
        try (Connection connection = DriverManager.getConnection(url);
                Statement statement = connection.createStatement()) {
            statement.execute(sql);
        }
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
