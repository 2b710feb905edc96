package io.coordkit.jta;

import static io.coordkit.jta.Narayana.MANAGER;
import static io.coordkit.jta.Narayana.REGISTRY;
import static io.coordkit.jta.Narayana.TIMEOUT;
import static io.coordkit.jta.Narayana.inTransaction;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import com.zaxxer.hikari.HikariDataSource;
import io.agroal.api.AgroalDataSource;
import io.coordkit.ConfigurationException;
import io.coordkit.Coordkit;
import io.coordkit.internal.sql.Statements;
import io.coordkit.outbox.Inbox;
import io.coordkit.saga.Sagas;
import io.coordkit.testkit.Patiently;
import io.coordkit.testkit.server.CoordkitServers;
import io.coordkit.testkit.server.Servers;
import io.coordkit.txn.Codec;
import io.coordkit.txn.Outcome;
import io.coordkit.txn.ParticipantType;
import io.coordkit.txn.Tcc;
import io.coordkit.txn.TxnService;
import io.coordkit.txn.tcc.TccSteps;
import jakarta.persistence.OptimisticLockException;
import jakarta.transaction.Status;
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
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicInteger;
import javax.sql.DataSource;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.postgresql.PGConnection;
import org.postgresql.PGNotification;

/** JTA without Spring: the caller's transaction, commits that fail, the manager's timeout, and wrong setups. */
@CoordkitServers
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Tag("extended")
class JtaTest {
    private static final byte[] EMPTY = {};
    private static final ParticipantType<String, Void> IDLE = ParticipantType.of("idle", Codec.text());
    private static final TccSteps<String, Void> NO_STEPS =
            TccSteps.of((step, id) -> null, (step, id, none) -> {}, (step, id, none) -> {});

    private String url;
    private JtaShop shop;

    @BeforeAll
    void open() {
        url = JtaShop.createDatabase(Servers.shared().postgreSql());
        shop = new JtaShop(url);
    }

    @AfterAll
    void close() {
        shop.close();
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void sendOnceAndStart_joinTheCallersTransaction(boolean commits) {
        String id = shop.account();

        inTransaction(() -> {
            shop.kit.outbox().send(id, "key", EMPTY);
            shop.once(id, connection -> {});
            shop.kit.sagas().startInTransaction(JtaShop.CHECKOUT, id, id);
            assertThat(shop.kit.sagas().admin().show(id)).isEmpty();
            if (!commits) {
                MANAGER.setRollbackOnly();
            }
        });

        assertOnce(id, commits ? 1 : 0);
        assertThat(hasMessage(id)).isEqualTo(commits);
        assertThat(shop.kit.sagas().find(id).isPresent()).isEqualTo(commits);
    }

    @ParameterizedTest
    @ValueSource(strings = {"committed", "aborted", "aborted before runOnce"})
    void theCallersWrites_stayOnlyIfItsTccTransactionCommits(String end) {
        String id = shop.account();
        boolean commits = end.equals("committed");
        List<String> next = new ArrayList<>();
        try (Coordkit kit = Coordkit.on(shop.source).participant(IDLE, NO_STEPS).open()) {
            Tcc tcc = kit.tcc();
            TxnService.Run order = () -> tcc.begin(id).timeout(TIMEOUT).run(tx -> tx.enlist(IDLE, ""));
            if (!commits) {
                tcc.resolve(id);
            }
            inTransaction(() -> {
                update(shop.source, id);
                Outcome<?> outcome = end.endsWith("runOnce") ? tcc.runOnce(id, TIMEOUT, order) : order.run();
                assertThat(outcome).isInstanceOf(commits ? Outcome.Committed.class : Outcome.Aborted.class);
                next.add("Failure: "
                        + catchThrowable(() -> tcc.begin(id + "-next").run(tx -> tx.enlist(IDLE, ""))));
            });
        }
        assertThat(shop.effects(id)).isEqualTo(commits ? 1 : 0);
        assertThat(next).singleElement().asString().contains(commits ? "null" : "was not run");
    }

    @Test
    void messageForAnotherProcess_wakesIt() throws SQLException {
        String other = JtaShop.createDatabase(Servers.shared().postgreSql()); // without the hints of other tests
        try (JtaShop sender = new JtaShop(other);
                Connection listener = DriverManager.getConnection(other)) {
            listener.createStatement().execute("LISTEN coordkit_hint");

            inTransaction(() -> sender.kit.outbox().send("elsewhere", null, EMPTY));

            PGConnection driver = listener.unwrap(PGConnection.class);
            assertThat(driver.getNotifications(60_000))
                    .extracting(PGNotification::getParameter)
                    .contains("public.coordkit_outbox elsewhere");
        }
    }

    @Test
    void ownStatements_neverJoin_andLeaveTheCallersConnectionAlone() {
        String id = shop.account();

        inTransaction(() -> {
            update(shop.source, id);
            try (Coordkit kit = Coordkit.on(shop.source).open()) {
                kit.outbox().inTransaction(connection -> kit.outbox().send(id, null, EMPTY));
                kit.locks().mutex(id).acquire(TIMEOUT).close();
            }
            assertThat(shop.entity(id).effects).isOne();
            MANAGER.setRollbackOnly();
        });

        assertThat(shop.count("coordkit_lock WHERE name = convert_to(?, 'UTF8')", id))
                .isOne();
        assertThat(hasMessage(id)).as("the message is a write of the caller").isFalse();
        assertThat(shop.effects(id)).isZero();
    }

    @Test
    void onlyOwnStatements_keepASpareConnection() throws SQLException {
        try (AgroalDataSource pool = Narayana.pool(url, false);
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
    @Test
    void partThatOpensLate_ignoresTheSchemaThatATenantHasLeft() throws Exception {
        String tag = "late";
        long earlier;
        try (Coordkit first = Coordkit.on(shop.source).open()) {
            earlier = first.ids(tag).next();
        }
        shop.execute("CREATE SCHEMA " + tag);
        try (AgroalDataSource pool = Narayana.pool(url, false);
                Coordkit kit = Coordkit.on(Jta.dataSource(pool, MANAGER)).open()) {
            List<Connection> held = new ArrayList<>();
            while (pool.getMetrics().activeCount() < 20) {
                held.add(pool.getConnection());
            }
            for (Connection each : held) {
                each.setSchema(tag);
                each.close();
            }

            assertThat(kit.ids(tag).next()).isGreaterThan(earlier);
            kit.locks().mutex(tag).acquire(TIMEOUT).close();
            assertThat(kit.sagas().find(tag)).isEmpty();
            assertThat(kit.inbox(tag).once("1", connection -> {})).isTrue();
        }
        assertThat(shop.count("pg_tables WHERE schemaname = ?", tag)).isZero();
    }

    @Test
    void blockedLocalWork_endsAtTheLimit() throws Exception {
        String locked = shop.account();
        Set<Thread> writers = ConcurrentHashMap.newKeySet();
        Duration limit = Duration.ofSeconds(2);
        try (AgroalDataSource pool = Narayana.pool(url, false);
                Connection forgotten = DriverManager.getConnection(url)) {
            forgotten.setAutoCommit(false);
            update(forgotten, locked);
            try (Coordkit kit = Coordkit.on(Jta.dataSource(pool, MANAGER))
                    .participant(IDLE, NO_STEPS)
                    .set("coordkit.tcc.log-timeout", "2s")
                    .open()) {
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
                forgotten.rollback();
            }
            Patiently.await(
                    "all connections are back", TIMEOUT, () -> pool.getMetrics().activeCount() == 0);
        }

        assertThat(writers).containsExactly(Thread.currentThread());
        assertThat(shop.effects(locked)).isZero();
        assertThat(shop.count("coordkit_txn_log WHERE state IN (1, 3) AND gid = ?", locked))
                .isZero();
    }

    @Test
    void connectionOfAnotherPool_onTheSameDatabase_isAccepted() {
        try (AgroalDataSource other = Narayana.pool(url + "&ApplicationName=other", false)) {
            inTransaction(() -> {
                try (Connection connection = other.getConnection()) {
                    shop.kit.outbox().send(connection, "other-pool", null, EMPTY);
                }
            });
        }
        assertThat(hasMessage("other-pool")).isTrue();
    }

    @Test
    void caughtFailureOfOnce_preventsTheCallersCommit() {
        String id = shop.account();

        inTransaction(() -> assertThatThrownBy(() -> shop.once(id, connection -> {
                    throw new SQLException("no paper");
                }))
                .hasMessageContaining("no paper"));

        assertOnce(id, 0);
    }

    @Test
    void managersTimeout_commitsNothing_andRestoresTheConnection() throws Exception {
        String id = shop.account();
        List<Connection> ofDriver = new ArrayList<>();
        try (AgroalDataSource pool = Narayana.pool(url, false)) {
            try (Coordkit kit = Coordkit.on(Jta.dataSource(pool, MANAGER)).open()) {
                MANAGER.setTransactionTimeout(2);
                assertThatThrownBy(() -> kit.inbox(id).once("1", lent -> {
                            ofDriver.add(pool.getConnection().unwrap(Connection.class));
                            update(pool, id);
                            Patiently.await(
                                    "the timeout",
                                    TIMEOUT,
                                    () -> REGISTRY.getTransactionStatus() == Status.STATUS_ROLLEDBACK);
                            assertThatThrownBy(() -> kit.inbox(id).once("2", same -> {}))
                                    .hasMessageContaining("has ended");
                        }))
                        .hasMessageContaining("Raise the timeout");
            } finally {
                MANAGER.setTransactionTimeout(0);
            }
            Patiently.await(
                    "all connections are back", TIMEOUT, () -> pool.getMetrics().activeCount() == 0);
            assertThat(ofDriver.get(0).getNetworkTimeout()).isZero();
        }
        assertThat(MANAGER.getTransaction()).isNull();
        assertOnce(id, 0);
    }

    @Test
    void failedCommit_isReported() {
        shop.execute("CREATE TABLE seat (n INT UNIQUE DEFERRABLE INITIALLY DEFERRED)");

        assertOnceFails("seat_n_key", connection -> execute(shop.source, "INSERT INTO seat VALUES (1), (1)"));
    }

    /** PostgreSQL would answer the commit with a silent rollback. */
    @Test
    void errorThatTheLastListenerCatches_isNoSuccess() {
        assertOnceFails(
                "transaction is aborted",
                connection -> REGISTRY.registerInterposedSynchronization(JtaListener.beforeCommit(this::catchAnError)));
    }

    @Test
    void conflictOfEntities_atTheCommit_isRepeated() throws SQLException {
        String id = shop.account();
        AtomicInteger runs = new AtomicInteger();

        shop.once(
                id,
                connection -> Narayana.beforeCommit(() -> {
                    if (runs.incrementAndGet() == 1) {
                        throw new OptimisticLockException();
                    }
                }));

        assertOnce(id, 1);
        assertThat(runs).hasValue(2);
    }

    /** After such a wait, Coordkit begins again on MariaDB. */
    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void once_thatHasWaitedForARolledBackTwin_runs(boolean isXa) throws Exception {
        String maria = JtaShop.createDatabase(Servers.shared().mariaDb());
        try (AgroalDataSource pool = Narayana.pool(maria, isXa);
                Coordkit kit = Coordkit.on(Jta.dataSource(pool, MANAGER)).open();
                Connection twin = DriverManager.getConnection(maria)) {
            Inbox inbox = kit.inbox("twins");
            String waits =
                    "information_schema.processlist WHERE info LIKE 'INSERT%' AND db = DATABASE() AND time_ms > 400";
            twin.setAutoCommit(false);
            inbox.once(twin, "1", connection -> {});
            var second = new FutureTask<>(
                    () -> inbox.once("1", connection -> execute(pool, "INSERT INTO account VALUES ('a', 1)")));
            new Thread(second).start();
            Patiently.await("a long wait", TIMEOUT, () -> JtaShop.countIn(maria, waits) > 0);
            twin.rollback();

            assertThat(second).succeedsWithin(TIMEOUT);
            assertThat(JtaShop.countIn(maria, "account, coordkit_inbox")).isOne();
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void poolOutsideOfJta_isRefused(boolean hasAutoCommit) {
        try (HikariDataSource pool = new HikariDataSource()) {
            pool.setJdbcUrl(url);
            pool.setMinimumIdle(0);
            pool.setAutoCommit(hasAutoCommit);
            assertThatThrownBy(Coordkit.on(Jta.dataSource(pool, MANAGER)).participant(IDLE, NO_STEPS)::open)
                    .isInstanceOf(ConfigurationException.class)
                    .hasMessageContaining("takes part");
            assertThatThrownBy(Coordkit.on(Jta.dataSource(pool, MANAGER)).saga(JtaShop.CHECKOUT)::open)
                    .isInstanceOf(ConfigurationException.class)
                    .hasMessageContaining("takes part");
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
        String id = shop.account();
        try (Coordkit kit = Coordkit.on(Jta.dataSource(shop.source, disguised(TransactionManager.class, MANAGER)))
                .open()) {
            Inbox inbox = kit.inbox(id);
            assertThatThrownBy(() -> inbox.once("1", connection -> Narayana.beforeCommit(this::catchAnError)))
                    .hasStackTraceContaining("transaction is aborted");
            inbox.once("1", connection -> shop.entity(id).effects++);
        }
        assertOnce(id, 1);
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
    void withoutTheManager_startupIsRejected_andAnOpenTransactionGoesOn() {
        String mine = shop.account();
        try (AgroalDataSource pool = Narayana.pool(url, false)) {
            Runnable isRejected = () -> assertThatThrownBy(
                            () -> Coordkit.on(pool).participant(IDLE, NO_STEPS).open())
                    .isInstanceOf(ConfigurationException.class)
                    .hasMessageContaining("Jta.dataSource");

            isRejected.run();
            assertThatThrownBy(() -> Coordkit.on(pool).open()).hasMessageContaining("Jta.dataSource");
            inTransaction(() -> {
                update(pool, mine);
                isRejected.run();
                update(pool, mine);
            });
            Patiently.await(
                    "all connections are back", TIMEOUT, () -> pool.getMetrics().activeCount() == 0);
        }

        assertThat(shop.effects(mine)).isEqualTo(2);
    }

    private void catchAnError() {
        assertThatThrownBy(() -> execute(shop.source, "SELECT 1 / 0"));
    }

    private void assertOnceFails(String message, Inbox.Action rest) {
        String id = shop.account();
        assertThatThrownBy(() -> shop.once(id, rest)).hasStackTraceContaining(message);
        assertOnce(id, 0);
    }

    private void assertOnce(String id, int commits) {
        assertThat(shop.effects(id)).as("effects").isEqualTo(commits);
        assertThat(shop.count("coordkit_inbox WHERE seen = 1 AND receiver = ?", id))
                .as("Coordkit's row")
                .isEqualTo(commits);
    }

    private boolean hasMessage(String destination) {
        return shop.count("coordkit_outbox WHERE destination = ?", destination) > 0;
    }

    private static void update(DataSource pool, String id) throws SQLException {
        try (Connection connection = pool.getConnection()) {
            update(connection, id);
        }
    }

    private static void update(Connection connection, String id) throws SQLException {
        Statements.on(connection).update("UPDATE account SET effects = effects + 1 WHERE id = ?", id);
    }

    private static void execute(DataSource pool, String sql) throws SQLException {
        try (Connection connection = pool.getConnection()) {
            Statements.on(connection).execute(sql);
        }
    }
}
