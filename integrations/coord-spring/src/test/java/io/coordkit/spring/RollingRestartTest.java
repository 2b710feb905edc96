package io.coordkit.spring;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;

import com.zaxxer.hikari.HikariDataSource;
import io.coordkit.Coordkit;
import io.coordkit.saga.Saga;
import io.coordkit.saga.SagaStep;
import io.coordkit.testkit.Patiently;
import io.coordkit.testkit.internal.HaProxy;
import io.coordkit.testkit.server.CoordkitServers;
import io.coordkit.testkit.server.FreePort;
import io.coordkit.testkit.server.PostgreSqlServer;
import io.coordkit.txn.Codec;
import io.coordkit.txn.ParticipantType;
import io.coordkit.txn.http.HttpAccess;
import io.coordkit.txn.saga.GuardedSagaParticipant;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicInteger;
import javax.sql.DataSource;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Import;
import org.springframework.jdbc.core.JdbcTemplate;

/** Three Spring Boot warehouses behind HAProxy restart one by one, each during a slow try, while a shop orders. */
@Tag("slow")
@Tag("one-boot")
@Tag("extended")
@CoordkitServers
class RollingRestartTest {
    private static final String SECRET = "the-secret-of-this-test";
    private static final Duration MAX_WAIT = Duration.ofMinutes(1);
    private static final ParticipantType<String, Void> STOCK = ParticipantType.of("stock", Codec.text());
    private static final ParticipantType<String, Void> PACKER = ParticipantType.of("packer", Codec.text());
    private static final Saga<String> SHIPMENT = Saga.named("shipment", 1, Codec.text())
            .step(SagaStep.<String, String, Void>remote("pack", PACKER, (step, book) -> book));

    private final List<Integer> ports = List.of(FreePort.find(), FreePort.find(), FreePort.find());
    private final Map<Integer, ConfigurableApplicationContext> warehouses = new ConcurrentHashMap<>();
    private final ExecutorService threads = Executors.newCachedThreadPool();
    private final Queue<String> expected = new ConcurrentLinkedQueue<>();
    private final AtomicInteger orders = new AtomicInteger();
    private volatile boolean isOpen = true;

    @EnableAutoConfiguration
    @Import(Stock.class)
    static class Warehouse {
        @Bean
        GuardedSagaParticipant packer(DataSource database, JdbcTemplate sql) {
            return GuardedSagaParticipant.on(
                            database,
                            PACKER,
                            (step, book) -> {
                                note(sql, "packed " + book);
                                return null;
                            },
                            (step, book, none) -> note(sql, "unpacked " + book))
                    .open();
        }
    }

    @Participant(name = "stock")
    static class Stock {
        private final JdbcTemplate sql;
        private final CompletableFuture<Boolean> slowTryHasBegun = new CompletableFuture<>();
        private final CompletableFuture<Boolean> slowTryMayEnd = new CompletableFuture<>();
        private volatile boolean isSlow;

        Stock(JdbcTemplate sql) {
            this.sql = sql;
        }

        @OnTry
        void reserve(String book) {
            note(sql, "reserved " + book);
            if (isSlow && slowTryHasBegun.complete(true)) {
                slowTryMayEnd.join();
            }
        }

        @OnConfirm
        void sell(String book) {
            note(sql, "sold " + book);
        }

        @OnCancel
        void release(String book) {
            note(sql, "returned " + book);
        }
    }

    private static void note(JdbcTemplate sql, String what) {
        sql.update("INSERT INTO effect VALUES (?)", what);
    }

    @AfterEach
    void closeAll() {
        isOpen = false;
        threads.shutdownNow();
        warehouses.values().forEach(ConfigurableApplicationContext::close);
    }

    @Test
    void noOrderAborts(PostgreSqlServer server, @TempDir Path folder) throws Exception {
        run("graceful", server, folder);
    }

    @Test
    @Tag("variant")
    void noOrderAborts_ifTheWebServerStopsAtOnce(PostgreSqlServer server, @TempDir Path folder) throws Exception {
        run("immediate", server, folder);
    }

    private void run(String shutdown, PostgreSqlServer server, Path folder) throws Exception {
        String name = "rolling_" + ports.get(0);
        try (HikariDataSource shopDb = new HikariDataSource();
                HaProxy proxy = HaProxy.start(folder, HaProxy.Mode.HTTP, ports)) {
            shopDb.setJdbcUrl(server.createDatabase(name + "_shop"));
            String url = "http://127.0.0.1:" + proxy.port() + "/coordkit";
            HttpAccess access = HttpAccess.secret(SECRET);
            try (Coordkit shop = Coordkit.on(shopDb)
                    .name("shop")
                    .participant(STOCK, url, access)
                    .participant(PACKER, url, access)
                    .saga(SHIPMENT)
                    .listen(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), access)
                    .open()) {
                restartAll(
                        shop,
                        Libraries.only(),
                        "server.shutdown=" + shutdown,
                        "spring.datasource.url=" + server.createDatabase(name),
                        "spring.datasource.hikari.minimum-idle=0",
                        "coordkit.http.secret=" + SECRET,
                        "coordkit.participants.logs.shop.url=http://127.0.0.1:" + shop.port(),
                        "coordkit.participants.logs.shop.secret=" + SECRET);
            }
        }
    }

    private void restartAll(Coordkit shop, String... properties) throws Exception {
        ports.forEach(port -> start(port, properties));
        sql().execute("CREATE TABLE effect (what VARCHAR(100))");
        List<Future<?>> customers = List.of(customer(shop, "ann"), customer(shop, "bob"));

        for (int port : ports) {
            ConfigurableApplicationContext old = Objects.requireNonNull(warehouses.get(port));
            Stock stock = old.getBean(Stock.class);
            stock.isSlow = true;
            try {
                assertThat(stock.slowTryHasBegun).succeedsWithin(MAX_WAIT);
                Future<?> closing = threads.submit(old::close);
                int goal = orders.get() + 5;
                Patiently.await("more orders", MAX_WAIT, () -> orders.get() >= goal);
                stock.slowTryMayEnd.complete(true);
                closing.get(MAX_WAIT.toSeconds(), SECONDS);
            } finally {
                stock.slowTryMayEnd.complete(true);
            }
            start(port, properties);
        }

        isOpen = false;
        for (Future<?> customer : customers) {
            customer.get(MAX_WAIT.toSeconds(), SECONDS);
        }
        shop.awaitIdle(MAX_WAIT);
        assertThat(sql().queryForList("SELECT what FROM effect", String.class))
                .containsExactlyInAnyOrderElementsOf(expected);
    }

    private void start(int port, String... properties) {
        warehouses.put(
                port,
                new SpringApplicationBuilder(Warehouse.class)
                        .web(WebApplicationType.SERVLET)
                        .properties(properties)
                        .properties("server.address=127.0.0.1", "server.port=" + port)
                        .run());
    }

    private JdbcTemplate sql() {
        return Objects.requireNonNull(warehouses.get(ports.get(0))).getBean(JdbcTemplate.class);
    }

    private Future<?> customer(Coordkit shop, String name) {
        return threads.submit(() -> {
            for (int number = 0; isOpen; number++) {
                String book = name + "-" + number;
                shop.tcc()
                        .begin(book)
                        .timeout(MAX_WAIT)
                        .run(tx -> tx.call(STOCK, book))
                        .orElseThrow();
                shop.sagas().start(SHIPMENT, book, book);
                expected.addAll(List.of("reserved " + book, "sold " + book, "packed " + book));
                orders.incrementAndGet();
                Thread.sleep(50);
            }
            return null;
        });
    }
}
