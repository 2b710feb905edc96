package io.coordkit.runner;

import static io.coordkit.runner.JtaApplication.MANAGER;
import static io.coordkit.runner.JtaApplication.REGISTRY;
import static io.coordkit.runner.JtaApplication.inTransaction;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import com.zaxxer.hikari.HikariDataSource;
import io.agroal.api.AgroalDataSource;
import io.coordkit.ConfigurationException;
import io.coordkit.Coordkit;
import io.coordkit.jta.Jta;
import io.coordkit.outbox.Inbox;
import io.coordkit.outbox.Outbox;
import io.coordkit.saga.Sagas;
import io.coordkit.testkit.Patiently;
import io.coordkit.testkit.server.CoordkitServers;
import io.coordkit.txn.Codec;
import io.coordkit.txn.Outcome;
import io.coordkit.txn.ParticipantType;
import io.coordkit.txn.tcc.TccSteps;
import jakarta.persistence.OptimisticLockException;
import jakarta.transaction.Status;
import jakarta.transaction.Synchronization;
import jakarta.transaction.Transaction;
import jakarta.transaction.TransactionManager;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.slf4j.LoggerFactory;
import org.springframework.jdbc.core.JdbcTemplate;

/** What JTA adds to the {@link Rules}: the caller's transaction, the manager's timeout, and wrong setups. */
@CoordkitServers
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class JtaTest {
    private static final byte[] EMPTY = {};
    private static final ParticipantType<String, Void> IDLE = ParticipantType.of("idle", Codec.text());
    private static final TccSteps<String, Void> NO_STEPS =
            TccSteps.of((step, id) -> null, (step, id, none) -> {}, (step, id, none) -> {});

    private String url;
    private Shop shop;

    @BeforeAll
    void open() {
        url = Server.POSTGRESQL.create();
        shop = new Shop(Stack.JTA, Server.POSTGRESQL, url, "", Map.of());
    }

    @AfterAll
    void close() {
        shop.close();
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void sendOnceAndStart_joinTheCallersTransaction(boolean commits) {
        Cell once = new Cell(shop, Place.ONCE);
        shop.scripts.put("saga" + commits, connection -> {});

        inTransaction(() -> {
            shop.kit.outbox().send(once.id(), "key", EMPTY);
            assertThat(once.call(connection -> {})).isNull();
            shop.kit.sagas().startInTransaction(shop.saga, once.id(), "saga" + commits);
            assertThat(shop.kit.sagas().find(once.id())).isEmpty();
            if (!commits) {
                MANAGER.setRollbackOnly();
            }
        });

        once.assertEffects(commits ? 1 : 0);
        assertThat(Place.IN_TRANSACTION.hasRow(shop, once.id())).isEqualTo(commits);
        assertThat(shop.kit.sagas().find(once.id()).isPresent()).isEqualTo(commits);
    }

    @Test
    void ownStatements_neverJoin_andLeaveTheCallersConnectionAlone() {
        String id = shop.account();

        inTransaction(() -> {
            update(shop.source, id);
            try (Coordkit kit = Coordkit.on(shop.source).open()) {
                kit.outbox().inTransaction(connection -> kit.outbox().send(id, null, EMPTY));
                kit.locks().mutex(id).acquire(Shop.PATIENCE).close();
            }
            assertThat(shop.entities().find(Account.class, id).effects).isOne();
            MANAGER.setRollbackOnly();
        });

        assertThat(Place.IN_TRANSACTION.hasRow(shop, id)).isTrue();
        assertThat(effects(id)).isZero();
    }

    @Test
    void onlyOwnStatements_keepASpareConnection() throws SQLException {
        try (AgroalDataSource pool = JtaApplication.pool(url, false);
                Coordkit kit = Coordkit.on(Jta.dataSource(pool, MANAGER)).open()) {
            Sagas sagas = kit.sagas();
            List<Connection> held = new ArrayList<>();
            while (held.size() < 19) {
                held.add(pool.getConnection());
            }

            inTransaction(() -> assertThat(sagas.find("none")).isEmpty());

            assertThat(pool.getMetrics().activeCount()).isEqualTo(20);
            for (Connection each : held) {
                each.close();
            }
        }
    }

    /** Quarkus returns connections with the schema of their last tenant. */
    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void partThatOpensLate_ignoresTheSchemaThatATenantHasLeft(boolean hasManager) throws Exception {
        String tag = "late" + hasManager;
        long earlier;
        try (Coordkit first = Coordkit.on(shop.source).open()) {
            earlier = first.ids(tag).next();
        }
        shop.outside.execute("CREATE SCHEMA " + tag);
        try (AgroalDataSource pool = JtaApplication.pool(url, false);
                Coordkit kit = Coordkit.on(hasManager ? Jta.dataSource(pool, MANAGER) : pool)
                        .open()) {
            List<Connection> held = new ArrayList<>();
            while (pool.getMetrics().activeCount() < 20) {
                held.add(pool.getConnection());
            }
            for (Connection each : held) {
                each.setSchema(tag);
                each.close();
            }

            assertThat(kit.ids(tag).next()).isGreaterThan(earlier);
            kit.locks().mutex(tag).acquire(Shop.PATIENCE).close();
            assertThat(kit.sagas().find(tag)).isEmpty();
            assertThat(kit.inbox(tag).once("1", connection -> {})).isTrue();
        }
        assertThat(shop.outside.queryForList("SELECT tablename FROM pg_tables WHERE schemaname = ?", tag))
                .isEmpty();
    }

    @Test
    void blockedOwnWrites_endAtTheLimit_andTheCallersTransactionContinues() throws SQLException {
        String mine = shop.account();
        String locked = shop.account();
        Set<Thread> writers = ConcurrentHashMap.newKeySet();
        Duration limit = Duration.ofSeconds(2);
        try (AgroalDataSource pool = JtaApplication.pool(url, false);
                Connection forgotten = shop.lock(locked)) {
            try (Coordkit kit = Coordkit.on(Jta.dataSource(pool, MANAGER))
                    .participant(IDLE, NO_STEPS)
                    .set("coordkit.tcc.log-timeout", "2s")
                    .open()) {
                inTransaction(() -> {
                    update(pool, mine);
                    long began = System.nanoTime();
                    var outcome = kit.tcc()
                            .begin(locked)
                            .timeout(limit)
                            .run(tx -> tx.enlist(IDLE, ""), (connection, branch) -> {
                                writers.add(Thread.currentThread());
                                update(pool, locked);
                            });
                    assertThat(Duration.ofNanos(System.nanoTime() - began)).isLessThan(limit.multipliedBy(10));
                    assertThat(outcome).isNotInstanceOf(Outcome.Committed.class);
                    update(pool, mine);
                });
                forgotten.rollback();
            }
            Patiently.await(
                    "all connections are back",
                    Shop.PATIENCE,
                    () -> pool.getMetrics().activeCount() == 0);
        }

        assertThat(writers).containsExactly(Thread.currentThread());
        assertThat(effects(mine)).isEqualTo(2);
        new Cell(shop, Place.OWN_WRITES, locked).assertEffects(0);
    }

    @Test
    void connectionOfAnotherPool_onTheSameDatabase_isAccepted() {
        try (AgroalDataSource other = JtaApplication.pool(url + "&ApplicationName=other", false)) {
            inTransaction(() -> {
                try (Connection connection = other.getConnection()) {
                    shop.kit.outbox().send(connection, "other-pool", null, EMPTY);
                }
            });
        }
        assertThat(Place.IN_TRANSACTION.hasRow(shop, "other-pool")).isTrue();
    }

    @Test
    void caughtFailureOfOnce_preventsTheCallersCommit() {
        Cell once = new Cell(shop, Place.ONCE);

        inTransaction(() -> assertThat(once.call(connection -> {
                    throw new SQLException("no paper");
                }))
                .hasMessageContaining("no paper"));

        once.assertEffects(0);
    }

    @Test
    void managersTimeout_commitsNothing_andRestoresTheConnection() throws Exception {
        String id = shop.account();
        List<Connection> ofDriver = new ArrayList<>();
        try (AgroalDataSource pool = JtaApplication.pool(url, false)) {
            try (Coordkit kit = Coordkit.on(Jta.dataSource(pool, MANAGER)).open()) {
                MANAGER.setTransactionTimeout(2);
                assertThatThrownBy(() -> kit.inbox(id).once("1", lent -> {
                            ofDriver.add(pool.getConnection().unwrap(Connection.class));
                            update(pool, id);
                            Patiently.await(
                                    "the timeout",
                                    Shop.PATIENCE,
                                    () -> REGISTRY.getTransactionStatus() == Status.STATUS_ROLLEDBACK);
                            assertThatThrownBy(() -> kit.inbox(id).once("2", same -> {}))
                                    .hasMessageContaining("has ended");
                        }))
                        .hasMessageContaining("Raise the timeout");
            } finally {
                MANAGER.setTransactionTimeout(0);
            }
            Patiently.await(
                    "all connections are back",
                    Shop.PATIENCE,
                    () -> pool.getMetrics().activeCount() == 0);
            assertThat(ofDriver.get(0).getNetworkTimeout()).isZero();
        }
        assertThat(MANAGER.getTransaction()).isNull();
        new Cell(shop, Place.ONCE, id).assertEffects(0);
    }

    @ParameterizedTest
    @EnumSource
    void failedCommit_isReported(Place place) {
        shop.outside.execute("CREATE TABLE IF NOT EXISTS seat (n INT UNIQUE DEFERRABLE INITIALLY DEFERRED)");

        new Cell(shop, place)
                .assertFails("seat_n_key", connection -> shop.execute(connection, "INSERT INTO seat VALUES (1), (1)"));
    }

    /** PostgreSQL would answer the commit with a silent rollback. */
    @ParameterizedTest
    @EnumSource
    void errorThatTheLastListenerCatches_isNoSuccess(Place place) {
        new Cell(shop, place)
                .assertFails(
                        "transaction is aborted",
                        connection -> REGISTRY.registerInterposedSynchronization(new Synchronization() {
                            @Override
                            public void beforeCompletion() {
                                assertThatThrownBy(() -> new JdbcTemplate(shop.source).execute("SELECT 1 / 0"));
                            }

                            @Override
                            public void afterCompletion(int status) {}
                        }));
    }

    @ParameterizedTest
    @EnumSource
    void conflictOfEntities_atTheCommit_isRepeated(Place place) {
        AtomicInteger runs = new AtomicInteger();

        new Cell(shop, place)
                .assertCommits(
                        1,
                        connection -> JtaApplication.listen(
                                () -> {
                                    if (runs.incrementAndGet() == 1) {
                                        throw new OptimisticLockException();
                                    }
                                },
                                () -> {}));

        assertThat(runs).hasValue(2);
    }

    /** After such a wait, Coordkit begins again on MariaDB. */
    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void once_thatHasWaitedForARolledBackTwin_runs(boolean isXa) throws Exception {
        String maria = Server.MARIADB.create();
        try (AgroalDataSource pool = JtaApplication.pool(maria, isXa);
                Coordkit kit = Coordkit.on(Jta.dataSource(pool, MANAGER)).open();
                Connection twin = DriverManager.getConnection(maria)) {
            Inbox inbox = kit.inbox("twins");
            JdbcTemplate sql = new JdbcTemplate(pool);
            twin.setAutoCommit(false);
            inbox.once(twin, "1", connection -> {});
            var second =
                    Cell.async(() -> inbox.once("1", connection -> sql.update("INSERT INTO account VALUES ('a', 1)")));
            Patiently.await(
                    "a long wait",
                    Shop.PATIENCE,
                    () -> !sql.queryForList(
                                    Server.MARIADB.running() + " AND db = DATABASE() AND time_ms > 400", "INSERT%")
                            .isEmpty());
            twin.rollback();

            assertThat(second).succeedsWithin(Shop.PATIENCE);
            assertThat(sql.queryForList("SELECT 1 FROM account, coordkit_inbox"))
                    .hasSize(1);
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void poolOutsideOfJta_isRefused(boolean hasAutoCommit) {
        try (HikariDataSource pool = new HikariDataSource()) {
            pool.setJdbcUrl(url);
            pool.setMinimumIdle(0);
            pool.setAutoCommit(hasAutoCommit);
            try (Coordkit kit = Coordkit.on(Jta.dataSource(pool, MANAGER)).open()) {
                assertThatThrownBy(() -> kit.inbox("lost").once("1", connection -> {}))
                        .isInstanceOf(ConfigurationException.class)
                        .hasMessageContaining("takes part");
                inTransaction(() -> assertThatThrownBy(() -> kit.outbox().send("lost", null, EMPTY))
                        .isInstanceOf(ConfigurationException.class));
            }
        }
    }

    @Test
    void managerOfAnotherClass_commitsTheRowWithTheEntity() throws SQLException {
        Cell cell = new Cell(shop, Place.ONCE);
        try (Coordkit kit = Coordkit.on(Jta.dataSource(shop.source, disguised(TransactionManager.class, MANAGER)))
                .open()) {
            Inbox inbox = kit.inbox(cell.id());
            assertThatThrownBy(() -> inbox.once(
                            "1",
                            connection -> JtaApplication.listen(
                                    () -> assertThatThrownBy(
                                            () -> new JdbcTemplate(shop.source).execute("SELECT 1 / 0")),
                                    () -> {})))
                    .hasStackTraceContaining("transaction is aborted");
            inbox.once("1", connection -> shop.change(connection, cell.id()));
        }
        cell.assertEffects(1);
    }

    private static <T> T disguised(Class<T> type, T target) {
        return type.cast(Proxy.newProxyInstance(
                type.getClassLoader(), new Class<?>[] {type}, (proxy, method, given) -> {
                    try {
                        Object result = method.getName().equals("equals")
                                ? target.toString().equals(String.valueOf(given[0]))
                                : method.invoke(target, given);
                        return result instanceof Transaction found ? disguised(Transaction.class, found) : result;
                    } catch (InvocationTargetException e) {
                        throw e.getTargetException();
                    }
                }));
    }

    @Test
    void withoutTheManager_oneWarningAndAllFailuresNameJta_andOwnWritesWork() {
        String mine = shop.account();
        String written = shop.account();
        ListAppender<ILoggingEvent> logged = new ListAppender<>();
        Logger log = (Logger) LoggerFactory.getLogger("io.coordkit.jdbc");
        logged.start();
        log.addAppender(logged);
        try (AgroalDataSource pool = JtaApplication.pool(url, false);
                Coordkit kit = Coordkit.on(pool).participant(IDLE, NO_STEPS).open()) {
            Outbox outbox = kit.outbox();
            inTransaction(() -> {
                update(pool, mine);
                assertThatThrownBy(() -> outbox.send(mine, null, EMPTY)).hasMessageContaining("Jta.dataSource");
                assertThatThrownBy(() -> outbox.inTransaction(connection -> true))
                        .hasMessageContaining("Jta.dataSource");
                assertThatThrownBy(() -> kit.sagas().find(mine)).hasMessageContaining("Jta.dataSource");
                kit.tcc()
                        .begin(written)
                        .run(
                                tx -> tx.enlist(IDLE, ""),
                                (connection, branch) ->
                                        connection.createStatement().execute(Shop.update(written)))
                        .orElseThrow();
                update(pool, mine);
            });
        } finally {
            log.detachAppender(logged);
        }

        assertThat(effects(mine)).isEqualTo(2);
        assertThat(effects(written)).isOne();
        assertThat(logged.list)
                .filteredOn(event -> event.getMessage().contains("takes part in JTA"))
                .hasSize(1);
    }

    private static void update(DataSource pool, String id) {
        new JdbcTemplate(pool).update(Shop.update(id));
    }

    private @Nullable Integer effects(String id) {
        return shop.outside.queryForObject("SELECT effects FROM account WHERE id = ?", Integer.class, id);
    }
}
