package io.coordkit.runner;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;
import static org.springframework.transaction.TransactionDefinition.PROPAGATION_REQUIRED;

import com.zaxxer.hikari.HikariDataSource;
import io.coordkit.Coordkit;
import io.coordkit.CoordkitConfig;
import io.coordkit.internal.sql.Statements;
import io.coordkit.outbox.Inbox;
import io.coordkit.outbox.Outbox;
import io.coordkit.testkit.Patiently;
import io.coordkit.testkit.server.CoordkitServers;
import io.coordkit.txn.Codec;
import io.coordkit.txn.LocalWork;
import io.coordkit.txn.Outcome;
import io.coordkit.txn.Tcc;
import io.coordkit.txn.core.SqlTxnLog;
import io.coordkit.txn.tcc.TccCoordinator;
import jakarta.persistence.EntityManager;
import jakarta.persistence.EntityManagerFactory;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CyclicBarrier;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import javax.sql.DataSource;
import net.ttddyy.dsproxy.support.ProxyDataSourceBuilder;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DelegatingDataSource;
import org.springframework.jdbc.datasource.SingleConnectionDataSource;
import org.springframework.jdbc.datasource.TransactionAwareDataSourceProxy;
import org.springframework.orm.jpa.EntityManagerHolder;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/** Local work has the caller's thread and tenant, but not its transaction, and does not wait for ever. */
@Tag("one-boot")
@Tag("extended")
@CoordkitServers
class LocalWorkProtectionTest {
    private static final Duration LIMIT = Duration.ofSeconds(2);
    private static final String NORTH =
            "CREATE SCHEMA north CREATE TABLE sale (tenant TEXT DEFAULT 'north') INHERITS (public.sale)";

    private static Shop shop(Stack stack, UnaryOperator<DataSource> wrapper) {
        return shop(stack, Server.POSTGRESQL, wrapper, Map.of());
    }

    private static Shop shop(
            Stack stack, Server server, UnaryOperator<DataSource> wrapper, Map<String, String> settings) {
        Shop shop = new Shop(stack, server, server.create(), "", settings, wrapper, context -> {});
        shop.outside.execute("CREATE TABLE sale (tenant TEXT)");
        return shop;
    }

    private static Outcome<String> run(Tcc tcc, Duration timeout, Inbox.Action writes) throws InterruptedException {
        return tcc.begin(UUID.randomUUID().toString())
                .timeout(timeout)
                .run(tx -> "order", (connection, order) -> writes.run(connection));
    }

    private static void sell(Shop shop) throws InterruptedException {
        run(
                        shop.kit.tcc(),
                        Shop.MAX_WAIT,
                        connection -> connection.createStatement().execute("INSERT INTO sale VALUES (DEFAULT)"))
                .orElseThrow();
    }

    private static List<String> sales(Shop shop) {
        return shop.outside.query("SELECT tenant FROM sale", (row, number) -> String.valueOf(row.getString(1)));
    }

    @ParameterizedTest
    @CsvSource({"server, true, true", "server, false, false", "mem, true, true", "file, true, false"})
    void thread_isTheCallers_exceptBySettingOrOnFilesOfH2(
            String place, String setting, boolean isCaller, @TempDir Path files) throws InterruptedException {
        String url = place.equals("server")
                ? Server.POSTGRESQL.create()
                : "jdbc:h2:" + place + ":" + files.resolve("log") + ";WRITE_DELAY=0"
                        + (place.equals("mem") ? ";DB_CLOSE_DELAY=-1" : "");
        Thread caller = Thread.currentThread();
        List<Boolean> seen = new CopyOnWriteArrayList<>();
        LocalWork<String> writes = (connection, order) -> seen.add(caller.equals(Thread.currentThread()));
        try (Coordkit kit = Coordkit.open(CoordkitConfig.fromMap(Map.of(
                "coordkit.tcc.log",
                url,
                "coordkit.tcc.own-writes-as-caller",
                setting,
                "coordkit.two-phase.log",
                url,
                "coordkit.two-phase.own-writes-as-caller",
                setting)))) {
            kit.tcc()
                    .begin("one")
                    .timeout(Shop.MAX_WAIT)
                    .run(tx -> "order", writes)
                    .orElseThrow();
            kit.twoPhase()
                    .begin("two")
                    .timeout(Shop.MAX_WAIT)
                    .run(tx -> "order", writes)
                    .orElseThrow();
        }
        assertThat(seen).containsExactly(isCaller, isCaller);
    }

    @ParameterizedTest
    @ValueSource(strings = {"true", "false"})
    void roundTrips_areTheSameOnBothThreads(String asCaller) throws InterruptedException {
        Map<Thread, List<String>> calls = new ConcurrentHashMap<>();
        UnaryOperator<DataSource> counting = pool -> ProxyDataSourceBuilder.create(pool)
                .beforeMethod(call -> calls.computeIfAbsent(Thread.currentThread(), any -> new CopyOnWriteArrayList<>())
                        .add(call.getMethod().getName()))
                .build();
        try (Shop shop =
                shop(Stack.JDBC, Server.POSTGRESQL, counting, Map.of("coordkit.tcc.own-writes-as-caller", asCaller))) {
            CompletableFuture<Thread> writer = new CompletableFuture<>();
            calls.clear();
            run(shop.kit.tcc(), Shop.MAX_WAIT, connection -> writer.complete(Thread.currentThread()))
                    .orElseThrow();

            assertThat(calls.get(writer.join()))
                    .filteredOn(name ->
                            name.matches("execute.*|commit|rollback|isValid|.*(Schema|Catalog|Isolation|Savepoint)"))
                    .hasSize(5);
        }
    }

    @Test
    void requestsWithOpenInView_doNotDeadlock_andKeepTheirTenant() {
        try (Shop shop = shop(Stack.JPA, Tenancy.preparing("SET search_path = %s, public"))) {
            shop.outside.execute(NORTH);
            EntityManagerFactory factory = shop.context().getBean(EntityManagerFactory.class);
            crowd(shop, sale -> {
                Tenancy.TENANT.set("north");
                try (EntityManager session = factory.createEntityManager()) {
                    TransactionSynchronizationManager.bindResource(factory, new EntityManagerHolder(session));
                    session.find(Account.class, "any");
                    sale.run();
                }
            });
            assertThat(sales(shop)).containsOnly("north");
        }
    }

    /** Runs twice as many requests as the pool has connections, on new threads. They sell once the pool is exhausted. */
    private static void crowd(Shop shop, Consumer<Runnable> request) {
        int size = shop.pool.getMaximumPoolSize();
        CompletableFuture<Boolean> isExhausted = new CompletableFuture<>();
        List<CompletableFuture<Boolean>> requests = Stream.generate(() -> Cell.async(() -> request.accept(() -> {
                    isExhausted.join();
                    assertThat(catchThrowable(() -> sell(shop))).isNull();
                })))
                .limit(2L * size)
                .toList();
        Patiently.await(
                "an exhausted pool",
                Shop.MAX_WAIT,
                () -> shop.pool.getHikariPoolMXBean().getActiveConnections() == size);
        isExhausted.complete(true);
        requests.forEach(CompletableFuture::join);
        assertThat(sales(shop)).hasSize(2 * size);
    }

    /** Nothing in the database shows that it has tenants, and there is no hook. */
    @ParameterizedTest
    @CsvSource({
        "OWN_WRITES, true, true",
        "OWN_WRITES, false, true",
        "OWN_WRITES, true, false",
        "ONCE, true, true",
        "IN_TRANSACTION, true, true"
    })
    void callersThatHoldAWrappedPool_doNotDeadlock_andKeepTheirTenants(
            Place place, boolean autoCommit, boolean showsLoad) {
        List<String> tenants = List.of("north", "east", "south", "west");
        try (HikariDataSource pool = new HikariDataSource()) {
            pool.setJdbcUrl(Server.MARIADB.create());
            pool.setMaximumPoolSize(tenants.size() + 2); // two are reserved
            pool.setAutoCommit(autoCommit);
            DataSource source = new DelegatingDataSource(
                    Tenancy.preparing("SET @tenant = '%s'").apply(pool)) {
                @Override
                public boolean isWrapperFor(Class<?> type) throws SQLException {
                    return showsLoad && super.isWrapperFor(type);
                }
            };
            String part = place == Place.OWN_WRITES ? "coordkit.tcc.log" : "coordkit.outbox.database";
            try (Coordkit kit =
                    Coordkit.open(CoordkitConfig.fromMap(Map.of(part, "app:database", "coordkit.pool-size", "6"))
                            .withClients(Map.of("database", source)))) {
                CyclicBarrier allHold = new CyclicBarrier(tenants.size());
                List<CompletableFuture<Boolean>> callers = tenants.stream()
                        .map(tenant -> Cell.async(() -> {
                            Tenancy.TENANT.set(tenant);
                            try (Connection _ = source.getConnection()) {
                                allHold.await();
                                assertThat(tenantOfCode(kit, place)).isEqualTo(tenant);
                            }
                        }))
                        .toList();
                callers.forEach(CompletableFuture::join);
            }
        }
    }

    private static String tenantOfCode(Coordkit kit, Place place) throws SQLException, InterruptedException {
        Outbox.Work<String> read =
                connection -> Statements.on(connection).one(row -> row.getString(1), "SELECT @tenant");
        if (place == Place.OWN_WRITES) {
            CompletableFuture<String> seen = new CompletableFuture<>();
            run(kit.tcc(), Shop.MAX_WAIT, connection -> seen.complete(read.run(connection)))
                    .orElseThrow();
            return seen.join();
        }
        return place == Place.ONCE
                ? kit.inbox("orders").once(UUID.randomUUID().toString(), Codec.text(), read)
                : kit.outbox().inTransaction(read);
    }

    @Test
    void wrapperInFrontOfTheFilesOfH2_seesTheCallersTenant(@TempDir Path files) {
        try (HikariDataSource pool = new HikariDataSource()) {
            pool.setJdbcUrl("jdbc:h2:file:" + files.resolve("log") + ";WRITE_DELAY=0");
            DataSource source = Tenancy.preparing("SET @tenant = '%s'").apply(pool);
            try (Tcc tcc = TccCoordinator.builder().log(SqlTxnLog.using(source)).open()) {
                Inbox.Action writes = connection -> assertThat(
                                Statements.on(connection).<String>one(row -> row.getString(1), "SELECT @tenant"))
                        .isEqualTo("north");
                assertThat(Tenancy.as(
                                "north", () -> run(tcc, Shop.MAX_WAIT, writes).orElseThrow()))
                        .isNull();
            }
        }
    }

    @Test
    void roleOfTheTenant_needsNoRightOnTheLog() {
        String role = "clerk_" + UUID.randomUUID().toString().substring(0, 8);
        try (Shop shop = shop(
                Stack.PLAIN, Tenancy.preparing("SELECT set_config('role', replace('%s', 'public', 'none'), false)"))) {
            shop.outside.execute(
                    "CREATE ROLE %1$s; GRANT INSERT ON sale TO %1$s; ALTER TABLE sale ALTER tenant SET DEFAULT current_user"
                            .formatted(role));

            assertThat(Tenancy.as(role, () -> sell(shop))).isNull();
            assertThat(sales(shop)).containsExactly(role);
        }
    }

    @Test
    void transactionAwareSourceOfSpring_letsLocalWorkCommitWithItsCaller() {
        try (Shop shop = shop(Stack.JDBC, TransactionAwareDataSourceProxy::new)) {
            Cell cell = new Cell(shop, Place.OWN_WRITES);
            shop.template(PROPAGATION_REQUIRED).executeWithoutResult(status -> {
                new JdbcTemplate(shop.source).update("INSERT INTO sale VALUES ('caller')");
                assertThat(cell.call(connection -> {})).isNull();
                assertThat(sales(shop)).as("before the caller's commit").isEmpty();
            });
            assertThat(sales(shop)).containsExactly("caller");
            cell.assertEffects(1);
        }
    }

    @Test
    void transactionAwareSourceOfAnotherLibrary_leavesTheCallersTransactionAlone() throws SQLException {
        Map<Thread, Connection> transactions = new ConcurrentHashMap<>();
        UnaryOperator<DataSource> aware = pool -> new DelegatingDataSource(pool) {
            @Override
            public Connection getConnection() throws SQLException {
                Connection open = transactions.get(Thread.currentThread());
                return open == null
                        ? super.getConnection()
                        : new SingleConnectionDataSource(open, true).getConnection();
            }
        };
        try (Shop shop = shop(Stack.PLAIN, aware);
                Connection caller = shop.pool.getConnection()) {
            caller.setAutoCommit(false);
            transactions.put(Thread.currentThread(), caller);
            shop.execute(caller, "INSERT INTO sale VALUES ('caller')");
            assertThatThrownBy(() -> sell(shop)).hasMessageContaining("may belong to an open transaction");
            new Cell(shop, Place.ONCE).assertFails("may belong to an open transaction", connection -> {});
            assertThat(sales(shop)).as("before the caller's commit").isEmpty();
            caller.commit();
            assertThat(sales(shop)).containsExactly("caller");
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void wrappedPoolWithoutAutoCommit_keepsTheSchemaOfTheTenant(boolean hasFailedTransaction) throws SQLException {
        UnaryOperator<DataSource> manual =
                pool -> new DelegatingDataSource(
                        Tenancy.preparing("SET search_path = %s, public").apply(pool)) {
                    @Override
                    public Connection getConnection() throws SQLException {
                        Connection connection = super.getConnection();
                        connection.setAutoCommit(false);
                        if (hasFailedTransaction && "north".equals(Tenancy.TENANT.get())) {
                            assertThatThrownBy(
                                            () -> connection.createStatement().execute("SELECT 1 / 0"))
                                    .isInstanceOf(SQLException.class);
                        }
                        return connection;
                    }
                };
        try (Shop shop = shop(Stack.PLAIN, manual)) {
            shop.outside.execute(NORTH);
            assertThat(Tenancy.as("north", () -> sell(shop))).isNull();
            assertThat(sales(shop)).containsExactly("north");
        }
    }

    @ParameterizedTest
    @CsvSource({"PLAIN, POSTGRESQL", "JPA_PREPARED, MARIADB"})
    void waitForARow_endsAtTheLimit_alsoOnTheServer(Stack stack, Server server) throws Exception {
        try (Shop shop =
                shop(stack, server, pool -> pool, Map.of("coordkit.tcc.log-timeout", LIMIT.toSeconds() + "s"))) {
            String locked = shop.account();
            try (Connection forgotten = shop.lock(locked)) {
                assertEndsInTime(shop, connection -> {
                    shop.execute(connection, "INSERT INTO sale VALUES ('late')");
                    shop.execute(connection, Shop.update(locked));
                });
                Patiently.await("the end on the server", LIMIT.multipliedBy(5), () -> !shop.isAwaited(locked));
                forgotten.rollback();
            }
            assertThat(sales(shop)).isEmpty();
            new Cell(shop, Place.OWN_WRITES).assertCommits(1, connection -> {});
        }
    }

    @Test
    void waitForThePool_abortsAtTheDeadline() throws Exception {
        try (HikariDataSource south = new HikariDataSource();
                Shop shop = shop(Stack.PLAIN, pool -> Tenancy.router(pool, south))) {
            south.setJdbcUrl(shop.pool.getJdbcUrl());
            south.setMaximumPoolSize(1);
            Connection held = south.getConnection();
            try (held) {
                long began = System.nanoTime();
                Throwable failure = Tenancy.as(
                        "south",
                        () -> shop.kit
                                .tcc()
                                .begin("order-1")
                                .timeout(LIMIT)
                                .run(tx -> "order", (connection, order) -> {}));

                assertThat(failure).hasMessageContainingAll("gave it no connection", "enlarge the pool");
                assertThat(Duration.ofNanos(System.nanoTime() - began)).isLessThan(LIMIT.multipliedBy(3));
                assertThat(shop.kit
                                .tcc()
                                .outcome("order-1")
                                .map(status -> status.state().isCommit()))
                        .contains(false);
            }
        }
    }

    private static void assertEndsInTime(Shop shop, Inbox.Action writes) throws InterruptedException {
        Duration timeout = Duration.ofSeconds(1);
        long began = System.nanoTime();
        assertThat(run(shop.kit.tcc(), timeout, writes))
                .isInstanceOfSatisfying(
                        Outcome.Unknown.class,
                        unknown -> assertThat(unknown.cause()).hasMessageContaining("has not answered"));
        assertThat(Duration.ofNanos(System.nanoTime() - began))
                .isBetween(LIMIT, LIMIT.plus(timeout).multipliedBy(5));
        assertThat(Thread.interrupted()).isFalse();
    }
}
