package io.coordkit.runner;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;
import static org.springframework.transaction.TransactionDefinition.PROPAGATION_REQUIRED;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import com.zaxxer.hikari.HikariDataSource;
import io.coordkit.Coordkit;
import io.coordkit.CoordkitConfig;
import io.coordkit.internal.sql.Statements;
import io.coordkit.jdbc.internal.search.CallerConnections;
import io.coordkit.outbox.Inbox;
import io.coordkit.outbox.Outbox;
import io.coordkit.testkit.Patiently;
import io.coordkit.testkit.server.CoordkitServers;
import io.coordkit.txn.LocalWork;
import io.coordkit.txn.Outcome;
import io.coordkit.txn.Tcc;
import io.coordkit.txn.core.SqlTxnLog;
import io.coordkit.txn.tcc.TccCoordinator;
import jakarta.persistence.EntityManager;
import jakarta.persistence.EntityManagerFactory;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import javax.sql.DataSource;
import net.ttddyy.dsproxy.support.ProxyDataSourceBuilder;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.slf4j.LoggerFactory;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.core.RowCallbackHandler;
import org.springframework.jdbc.datasource.DelegatingDataSource;
import org.springframework.jdbc.datasource.SingleConnectionDataSource;
import org.springframework.jdbc.datasource.TransactionAwareDataSourceProxy;
import org.springframework.jdbc.support.JdbcTransactionManager;
import org.springframework.jdbc.support.JdbcUtils;
import org.springframework.orm.jpa.EntityManagerHolder;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.transaction.support.TransactionTemplate;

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

    /** Further callers wait in the pool, and would take any connection that Coordkit returns. */
    @ParameterizedTest
    @CsvSource({"PLAIN, POSTGRESQL", "JDBC, POSTGRESQL", "JDBC, MARIADB"})
    void callersThatHoldAWrappedPool_doNotDeadlock(Stack stack, Server server) {
        try (Shop shop = shop(stack, server, DelegatingDataSource::new, Map.of())) {
            if (stack == Stack.JDBC && server == Server.POSTGRESQL) {
                shop.outside.execute(NORTH); // only the caller's connection shows that this schema is not in use
                shop.outside.execute("CREATE TABLE audit (clerk TEXT DEFAULT current_user);"
                        + " CREATE POLICY own ON audit USING (clerk = current_setting('app.clerk'))");
            } else if (stack == Stack.JDBC) {
                shop.outside.execute("CREATE TRIGGER audit BEFORE INSERT ON sale FOR EACH ROW SET NEW.tenant = @clerk");
            }
            crowd(shop, sale -> {
                if (stack == Stack.PLAIN) {
                    new JdbcTemplate(shop.source).query("SELECT 1", (RowCallbackHandler) row -> sale.run());
                } else {
                    shop.template(PROPAGATION_REQUIRED).executeWithoutResult(status -> sale.run());
                }
            });
        }
    }

    @Test
    void callersThatHoldAPoolWithUnknownLoad_doNotDeadlock_andAreWarned() {
        ListAppender<ILoggingEvent> logged = new ListAppender<>();
        Logger log = (Logger) LoggerFactory.getLogger(CallerConnections.class);
        logged.start();
        log.addAppender(logged);
        UnaryOperator<DataSource> opaque = pool -> new DelegatingDataSource(pool) {
            @Override
            public boolean isWrapperFor(Class<?> type) {
                return false;
            }
        };
        try (Shop shop = shop(Stack.PLAIN, Server.POSTGRESQL, opaque, Map.of("coordkit.pool-size", "20"))) {
            crowd(
                    shop,
                    sale -> new JdbcTemplate(shop.source).query("SELECT 1", (RowCallbackHandler) row -> sale.run()));
        } finally {
            log.detachAppender(logged);
        }
        assertThat(logged.list).singleElement().asString().contains("define a StepHook");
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

    @ParameterizedTest
    @CsvSource({"search_path, false", "search_path, true", "app.tenant, false", "app.tenant, true"})
    void exhaustedPool_givesNoTenantAnUnpreparedConnection(String setting, boolean isInTransaction)
            throws SQLException {
        try (HikariDataSource pool = new HikariDataSource()) {
            pool.setJdbcUrl(Server.POSTGRESQL.create());
            pool.setMaximumPoolSize(6);
            DataSource source = Tenancy.preparing("SET " + setting + " = %s").apply(pool);
            JdbcTemplate jdbc = new JdbcTemplate(source);
            jdbc.execute(
                    setting.equals("search_path")
                            ? "CREATE TABLE sale (tenant TEXT); " + NORTH
                            : "CREATE TABLE sale (tenant TEXT DEFAULT current_setting('app.tenant'))");
            try (Tcc tcc = TccCoordinator.builder().log(SqlTxnLog.using(source)).open()) {
                List<Connection> held = new ArrayList<>();
                while (held.size() < (isInTransaction ? 3 : 4)) { // two are reserved
                    held.add(pool.getConnection());
                }
                ThrowingCallable sale =
                        () -> run(tcc, Shop.MAX_WAIT, connection -> jdbc.update("INSERT INTO sale VALUES (DEFAULT)"))
                                .orElseThrow();
                ThrowingCallable inTransaction = () -> new TransactionTemplate(new JdbcTransactionManager(source))
                        .executeWithoutResult(
                                status -> assertThat(catchThrowable(sale)).isNull());

                assertThat(Tenancy.as("north", isInTransaction ? inTransaction : sale))
                        .isNull();
                assertThat(Thread.interrupted()).isFalse();
                held.forEach(JdbcUtils::closeConnection);
                assertThat(jdbc.queryForList("SELECT tenant FROM sale", String.class))
                        .containsExactly("north");
            }
        }
    }

    /** Nothing in this database shows that it has tenants. */
    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void applicationWithAHook_getsNoUnpreparedConnection(boolean autoCommit) throws SQLException {
        try (HikariDataSource pool = new HikariDataSource()) {
            pool.setJdbcUrl(Server.POSTGRESQL.create());
            pool.setMaximumPoolSize(6);
            pool.setAutoCommit(autoCommit);
            DataSource source = Tenancy.preparing("SET app.tenant = %s").apply(pool);
            try (Coordkit kit = Coordkit.on(source)
                    .name("shop")
                    .hook((call, work) -> work.run())
                    .open()) {
                Tcc tcc = kit.tcc();
                List<Connection> held = new ArrayList<>();
                while (autoCommit && held.size() < 4) { // two are reserved
                    held.add(pool.getConnection());
                }
                CompletableFuture.delayedExecutor(LIMIT.toSeconds(), TimeUnit.SECONDS)
                        .execute(() -> held.forEach(JdbcUtils::closeConnection));
                List<String> tenants = new ArrayList<>();
                Inbox.Action writes = connection ->
                        tenants.add(Statements.on(connection).one(row -> row.getString(1), "SHOW app.tenant"));

                Throwable failure = Tenancy.as(
                        "north", () -> run(tcc, Shop.MAX_WAIT, writes).orElseThrow());

                assertThat(tenants).isEqualTo(autoCommit ? List.of("north") : List.of());
                if (autoCommit) {
                    assertThat(failure).isNull();
                } else {
                    assertThat(failure).hasMessageContaining("auto-commit mode");
                }
            }
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void signsOfTenants_areFoundOnMariaDbAndH2(boolean isH2) throws SQLException {
        try (Connection connection = DriverManager.getConnection(isH2 ? "jdbc:h2:mem:" : Server.MARIADB.create())) {
            Statements sql = Statements.on(connection);
            assertThat(sql.dialect().sessionReads(sql)).isEmpty();
            if (isH2) {
                assertThat(sql.dialect().hasOtherSchemas(sql)).isFalse();
                sql.execute("CREATE SCHEMA north; CREATE TABLE north.sale (id INT)");
            } else {
                sql.execute("CREATE TRIGGER audit BEFORE INSERT ON account FOR EACH ROW SET NEW.id = @clerk");
                assertThat(sql.dialect().sessionReads(sql)).containsExactly("@clerk");
                Server.MARIADB.create();
            }
            assertThat(sql.dialect().hasOtherSchemas(sql)).isTrue();
        }
    }

    @Test
    void valuesOfTheSession_areFoundInPoliciesAndFunctions() throws SQLException {
        try (Connection connection = DriverManager.getConnection(Server.POSTGRESQL.create())) {
            Statements sql = Statements.on(connection);
            sql.execute("CREATE POLICY own ON account USING (id = current_setting('app.tenant', true))");
            sql.execute("CREATE FUNCTION setting(name TEXT) RETURNS TEXT RETURN current_setting('app.' || name)");

            assertThat(sql.dialect().sessionReads(sql))
                    .containsExactlyInAnyOrder(
                            "current_user", "current_setting('app.tenant', true)", "pg_backend_pid()");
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
    void transactionAwareSourceOfSpring_leavesTheCallersTransactionAlone() {
        try (Shop shop = shop(Stack.JDBC, TransactionAwareDataSourceProxy::new)) {
            shop.template(PROPAGATION_REQUIRED).executeWithoutResult(status -> {
                new JdbcTemplate(shop.source).update("INSERT INTO sale VALUES ('caller')");
                new Cell(shop, Place.OWN_WRITES).assertCommits(1, connection -> {});
                assertThat(sales(shop)).as("before the caller's commit").isEmpty();
            });
            assertThat(sales(shop)).containsExactly("caller");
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
            shop.outside.execute(NORTH);
            caller.setAutoCommit(false);
            transactions.put(Thread.currentThread(), caller);
            shop.execute(caller, "INSERT INTO sale VALUES ('caller')");
            commitAndFail(shop);
            shop.execute(caller, "SET LOCAL search_path = north");
            assertThatThrownBy(() -> sell(shop)).hasMessageContaining("may belong to an open transaction");
            caller.commit();
            assertThat(sales(shop)).containsExactly("caller");

            Outbox outbox = shop.kit.outbox();
            outbox.inTransaction(outer -> {
                new Cell(shop, Place.OWN_WRITES).assertCommits(1, connection -> outbox.send("mail", null, new byte[0]));
                assertThat(shop.outside.queryForList("SELECT 1 FROM coordkit_outbox"))
                        .as("before the caller's commit")
                        .hasSize(1);
                return true;
            });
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

    private static void commitAndFail(Shop shop) {
        Cell cell = new Cell(shop, Place.OWN_WRITES);
        cell.assertCommits(1, connection -> {});
        cell.another().assertFails("no paper", connection -> {
            throw new SQLException("no paper");
        });
        assertThat(sales(shop)).as("before the caller's commit").isEmpty();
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
    void waitForThePool_endsAtTheLimit() throws Exception {
        try (HikariDataSource south = new HikariDataSource();
                Shop shop = shop(
                        Stack.PLAIN,
                        Server.POSTGRESQL,
                        pool -> Tenancy.router(pool, south),
                        Map.of("coordkit.tcc.log-timeout", LIMIT.toSeconds() + "s"))) {
            south.setJdbcUrl(shop.pool.getJdbcUrl());
            south.setMaximumPoolSize(1);
            Connection held = south.getConnection();
            try (held) {
                assertThat(Tenancy.as("south", () -> assertEndsInTime(shop, connection -> {})))
                        .isNull();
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
