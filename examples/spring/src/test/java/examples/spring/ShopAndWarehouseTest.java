package examples.spring;

import static org.assertj.core.api.Assertions.assertThat;

import examples.shop.Shop;
import examples.spring.Customers.Purchase;
import examples.warehouse.Warehouse;
import io.coordkit.testkit.Patiently;
import io.coordkit.testkit.TestSize;
import io.coordkit.testkit.server.Servers;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DriverManagerDataSource;

/** The two applications as real processes, with Spring Boot's defaults for the pool and for open-in-view. */
@Timeout(value = 20, unit = TimeUnit.MINUTES)
@Tag("platform")
@Tag("slow")
class ShopAndWarehouseTest {
    private static final Duration MAX_WAIT = Duration.ofMinutes(3);
    private static final int ORDERS = 32;

    private final Service shop;
    private final Service warehouse;

    ShopAndWarehouseTest(@TempDir Path logs) {
        shop = new Service(Shop.class, logs);
        warehouse = new Service(Warehouse.class, logs);
        shop.set("coordkit.tcc.participants.stock", warehouse.url("/coordkit"));
        shop.set("coordkit.sagas.lease", "5s");
        shop.set("coordkit.outbox.lease", "5s");
        warehouse.set("coordkit.participants.logs.shop.url", shop.url("/coordkit"));
    }

    @AfterEach
    void stop() {
        shop.close();
        warehouse.close();
    }

    private void start() {
        shop.start();
        warehouse.start();
        shop.awaitStart();
        warehouse.awaitStart();
    }

    private static JdbcTemplate databaseFor(Service service, String name) {
        String url = Servers.shared().postgreSql().createDatabase(name);
        service.set("spring.datasource.url", url);
        return new JdbcTemplate(new DriverManagerDataSource(url));
    }

    @Test
    void sixteenOrdersAtATime_whileEachSideIsKilled_theStockAddsUp() throws Exception {
        JdbcTemplate orders = databaseFor(shop, "example_shop");
        JdbcTemplate stock = databaseFor(warehouse, "example_warehouse");
        start();
        String all = "SELECT available + reserved + sold FROM stock ORDER BY sku";
        List<Integer> atFirst = stock.queryForList(all, Integer.class);
        try (Customers customers = new Customers(shop)) {
            customers.begin();
            customers.awaitMoreOrders(ORDERS);
            for (int round = 0; round < TestSize.of(1, 5); round++) {
                warehouse.killAndRestart();
                customers.awaitMoreOrders(ORDERS);
                shop.killAndRestart();
                customers.awaitMoreOrders(ORDERS);
            }
            List<Purchase> accepted = customers.finish();

            // These rows stay while a transaction is open. None opens again, because the customers are gone.
            Patiently.await(
                    "the end of all transactions, sagas and messages",
                    MAX_WAIT,
                    () -> orders.queryForList("SELECT id FROM purchase WHERE NOT confirmed OR mails = 0")
                                    .isEmpty()
                            && stock.queryForList("SELECT sku FROM stock WHERE reserved <> 0")
                                    .isEmpty());
            List<Purchase> stored = orders.query(
                    "SELECT id, sku, quantity FROM purchase",
                    (row, number) -> new Purchase(row.getLong(1), row.getString(2), row.getInt(3)));
            assertThat(orders.queryForList("SELECT id FROM purchase WHERE mails <> 1 OR NOT packed"))
                    .isEmpty();
            assertThat(accepted).doesNotHaveDuplicates().isSubsetOf(stored);
            assertThat(stored).hasSizeLessThanOrEqualTo(accepted.size() + customers.givenUp());
            assertThat(stock.queryForList(all, Integer.class)).isEqualTo(atFirst);
            assertThat(stock.queryForList("SELECT sku FROM stock WHERE available < 0"))
                    .isEmpty();
            assertThat(stock.queryForList("SELECT sku, sold FROM stock WHERE sold > 0 ORDER BY sku"))
                    .isEqualTo(orders.queryForList(
                            "SELECT sku, CAST(SUM(quantity) AS INT) AS sold FROM purchase GROUP BY sku ORDER BY sku"));
        }
    }

    @Test
    @Tag("soak")
    void onTheEmbeddedDatabases_theCommandsOfThePageWork() throws Exception {
        start();
        String two = "{\"sku\":\"teapot\",\"quantity\":2}";
        assertThat(send(shop, "PUT", "/orders/first", two)).isEqualTo("200 1");
        assertThat(send(shop, "PUT", "/orders/first", two)).isEqualTo("200 1");
        assertThat(send(shop, "PUT", "/orders/second", two.replace("2", "9")))
                .startsWith("409")
                .contains("8 are left");
        assertThat(send(warehouse, "GET", "/stock", "")).contains("\"sku\":\"teapot\",\"available\":8");
    }

    private static String send(Service service, String method, String path, String json) throws Exception {
        HttpResponse<String> answer = HttpClient.newHttpClient()
                .send(
                        HttpRequest.newBuilder(URI.create(service.url(path)))
                                .header("Content-Type", "application/json")
                                .method(method, HttpRequest.BodyPublishers.ofString(json))
                                .build(),
                        HttpResponse.BodyHandlers.ofString());
        return answer.statusCode() + " " + answer.body();
    }
}
