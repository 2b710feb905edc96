package io.coordkit.samples.inventory;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.zaxxer.hikari.HikariDataSource;
import io.coordkit.samples.data.ProductFile;
import io.coordkit.samples.inventory.basket.Baskets;
import io.coordkit.samples.inventory.delivery.Deliveries;
import io.coordkit.testkit.server.Servers;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.concurrent.CyclicBarrier;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jdbi.v3.core.Jdbi;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Deliveries and baskets on each kind of database. */
@Tag("extended")
class StockRoomTablesTest {
    enum Kind {
        H2(() -> "jdbc:h2:mem:stock-room"),
        MARIADB(() -> Servers.shared().mariaDb().createDatabase("stock_room")),
        POSTGRESQL(() -> Servers.shared().postgreSql().createDatabase("stock_room"));

        @SuppressWarnings("ImmutableEnumChecker") // it has no state
        private final Supplier<String> url;

        Kind(Supplier<String> url) {
            this.url = url;
        }
    }

    @ParameterizedTest
    @EnumSource
    void unitsMoveBetweenStockAndBaskets(Kind kind) {
        try (HikariDataSource database = new HikariDataSource()) {
            database.setJdbcUrl(kind.url.get());
            Stock stock = Stock.in(database);
            Deliveries deliveries = Deliveries.in(database);
            stock.add(List.of(new ProductFile.Product("A", 100, 10), new ProductFile.Product("B", 100, 10)), Map.of());
            AtomicReference<Instant> now = new AtomicReference<>(Instant.EPOCH);
            Baskets baskets = Baskets.in(database, now::get);

            deliveries.add("D", new TreeMap<>(Map.of("A", 5L)));
            assertThat(deliveries.add("D", new TreeMap<>(Map.of("A", 5L))).getRepeatedDelivery())
                    .isTrue();
            for (Map<String, Long> other : List.of(Map.of("B", 5L), Map.of("A", 6L), Map.of("A", 5L, "B", 1L))) {
                assertThatThrownBy(() -> deliveries.add("D", new TreeMap<>(other)))
                        .hasMessageContaining("other lines");
            }
            assertThat(baskets.set("one", "A\0", 1))
                    .hasValueSatisfying(why -> assertThat(why).contains("unknown sku"));
            assertThat(deliveries.delivered()).isEqualTo(Map.of("A", 5L));
            assertThat(baskets.set("one", "A", 14)).isEmpty();
            assertThat(baskets.set("two", "A", 2))
                    .hasValueSatisfying(why -> assertThat(why).contains("1 are left"));
            assertThat(baskets.set("one", "A", 4)).isEmpty();
            assertThat(baskets.set("two", "A", 2)).isEmpty();
            assertThat(baskets.set("two", "B", 3)).isEmpty();
            assertThat(counters(stock.jdbi())).containsExactly("A 15 9 6", "B 10 7 3");

            stock.jdbi().useTransaction(handle -> Baskets.giveBackFor(handle, "", Set.of("A", "B")));
            assertThat(counters(stock.jdbi()))
                    .as("after an order without a number")
                    .containsExactly("A 15 9 6", "B 10 7 3");

            baskets.keepFor("two", "O-1");
            stock.jdbi().useTransaction(handle -> Baskets.giveBackFor(handle, "O-1", Set.of("A")));
            assertThat(counters(stock.jdbi())).containsExactly("A 15 11 4", "B 10 7 3");

            now.set(Instant.EPOCH.plus(Duration.ofSeconds(59)));
            baskets.extend(Stream.concat(IntStream.range(0, 600).mapToObj(i -> "other " + i), Stream.of("one"))
                    .toList());
            baskets.giveBackExpired();
            assertThat(counters(stock.jdbi())).containsExactly("A 15 11 4", "B 10 7 3");
            now.set(Instant.EPOCH.plus(Duration.ofSeconds(61)));
            baskets.giveBackExpired();
            assertThat(counters(stock.jdbi())).containsExactly("A 15 11 4", "B 10 10 0");
            baskets.giveBack("one");
            assertThat(counters(stock.jdbi())).containsExactly("A 15 15 0", "B 10 10 0");
        }
    }

    @ParameterizedTest
    @EnumSource(names = {"MARIADB", "POSTGRESQL"})
    void servicesThatStartAtOnce_allGetTheTables(Kind kind) throws Exception {
        int services = 6;
        CyclicBarrier together = new CyclicBarrier(services);
        ExecutorService threads = Executors.newFixedThreadPool(services);
        try (HikariDataSource database = new HikariDataSource()) {
            database.setJdbcUrl(kind.url.get());
            Stock.in(database);
            Callable<Boolean> start = () -> {
                together.await();
                return StockRoomTables.in(database).isPresent();
            };

            for (Future<Boolean> hasTables : threads.invokeAll(Collections.nCopies(services, start))) {
                assertThat(hasTables.get()).isTrue();
            }
        } finally {
            threads.shutdown();
        }
    }

    /** The database of release 1 may belong to such an account. */
    @Test
    void accountThatMayNotCreateTables_canStillSell() {
        String url = "jdbc:h2:mem:no-rights;DB_CLOSE_DELAY=-1";
        try (HikariDataSource owner = new HikariDataSource();
                HikariDataSource service = new HikariDataSource()) {
            owner.setJdbcUrl(url);
            Stock.in(owner).jdbi().useHandle(handle -> {
                handle.execute("CREATE USER service PASSWORD 'pw'");
                handle.execute("GRANT SELECT, INSERT, UPDATE ON products TO service");
            });
            service.setJdbcUrl(url);
            service.setUsername("service");
            service.setPassword("pw");

            assertThat(StockRoomTables.in(service)).isEmpty();
            assertThat(StockRoomTables.in(owner)).isPresent();
        }
    }

    /** Each product with its initial, available and reserved units. */
    private static List<String> counters(Jdbi jdbi) {
        return jdbi.withHandle(handle -> handle.createQuery("SELECT * FROM products ORDER BY sku")
                .map((row, context) -> row.getString("sku") + " " + row.getLong("initial") + " "
                        + row.getLong("available") + " " + row.getLong("reserved"))
                .list());
    }
}
