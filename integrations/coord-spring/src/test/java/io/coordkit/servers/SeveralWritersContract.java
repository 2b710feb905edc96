package io.coordkit.servers;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.zaxxer.hikari.HikariDataSource;
import io.coordkit.ConfigurationException;
import io.coordkit.Coordkit;
import io.coordkit.CoordkitConfig;
import io.coordkit.lock.Hold;
import io.coordkit.lock.LockClient;
import io.coordkit.lock.sql.SqlLocks;
import io.coordkit.outbox.Outbox;
import io.coordkit.sql.SqlFence;
import io.coordkit.testkit.Patiently;
import io.coordkit.txn.Codec;
import io.coordkit.txn.outbox.SqlOutbox;
import io.coordkit.txn.tcc.GuardedParticipant;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CyclicBarrier;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.springframework.jdbc.core.JdbcTemplate;

/** A cluster of two nodes, which both accept writes. */
abstract class SeveralWritersContract {
    private static final String MANY_LINES = """
            INSERT INTO line WITH RECURSIVE numbers (n) AS (SELECT 1 UNION ALL SELECT n + 1 FROM numbers WHERE n < 320)
            SELECT a.n * 1000 + b.n FROM numbers a, numbers b
            """;

    private final String freshReads;

    String first = "";
    String second = "";

    /** @param freshReads the setting with which a session sees the commits of the other node */
    SeveralWritersContract(String freshReads) {
        this.freshReads = freshReads;
    }

    /** Returns the URLs of a new database, one for each node. */
    abstract List<String> newDatabase();

    /** Checks the failure of a commit that has lost against the other node. */
    abstract void assertLoses(Connection connection);

    @BeforeEach
    void createDatabase() {
        List<String> urls = newDatabase();
        first = urls.get(0);
        second = urls.get(1);
    }

    @ParameterizedTest
    @EnumSource
    void partWorks_onOneNode(Part part) throws Exception {
        try (HikariDataSource pool = Sql.pool(first)) {
            part.check(pool, 20);
        }
    }

    @ParameterizedTest
    @EnumSource
    void partWorks_onAPoolOfBothNodes(Part part) throws Exception {
        try (HikariDataSource pool = Sql.pool(first, second)) {
            part.check(pool, 500);
        }
    }

    private interface Client {
        void run(HikariDataSource pool) throws Exception;
    }

    private void onBothNodesAtOnce(Client client) throws Exception {
        Part.inParallel(2, name -> {
            try (HikariDataSource pool = Sql.pool(name.endsWith("0") ? first : second)) {
                client.run(pool);
            }
        });
    }

    @Test
    void lock_hasOneHolder_andRisingTokens() throws Exception {
        AtomicInteger holders = new AtomicInteger();
        List<Long> tokens = new CopyOnWriteArrayList<>();
        onBothNodesAtOnce(pool -> {
            try (LockClient locks = SqlLocks.using(pool)) {
                for (int n = 0; n < 100; n++) {
                    try (Hold hold = locks.mutex("job").acquire(Part.WAIT)) {
                        assertThat(holders.incrementAndGet()).isOne();
                        tokens.add(hold.token());
                        new JdbcTemplate(pool).execute("DO SLEEP(0.002)");
                        holders.decrementAndGet();
                    }
                }
            }
        });
        assertThat(tokens).isSorted().doesNotHaveDuplicates();
    }

    @Test
    void fence_refusesAnOldHolder_onANodeThatLags() throws Exception {
        Sql.at(first).execute("CREATE TABLE report (id CHAR(1) PRIMARY KEY, fence_era INT, fence_token BIGINT)");
        Sql.at(first).execute("CREATE TABLE line (id INT PRIMARY KEY)");
        Sql.at(first).execute("INSERT INTO report VALUES ('a', 0, 0)");
        SqlFence fence = new SqlFence("report", "id", 0);
        try (LockClient locks = SqlLocks.connect(first);
                Connection old = DriverManager.getConnection(second + "&sessionVariables=" + freshReads);
                Connection next = DriverManager.getConnection(first)) {
            old.setAutoCommit(false);
            next.setAutoCommit(false);
            try (Hold hold = locks.mutex("report").acquire(Part.WAIT)) {
                assertThat(fence.enter(old, "a", hold)).isTrue();
                old.commit();
                assertThat(fence.enter(old, "a", hold)).isTrue(); // the row has this token already
                Sql.execute(old, "INSERT INTO line VALUES (0)");
            }
            try (Hold hold = locks.mutex("report").acquire(Part.WAIT)) {
                Sql.at(first).execute(MANY_LINES); // delays the second node
                assertThat(fence.enter(next, "a", hold)).isTrue();
                next.commit();

                assertLoses(old);
                assertThat(Sql.at(first).queryForList("SELECT fence_token FROM report", Long.class))
                        .containsExactly(hold.token());
            }
        }
    }

    @Test
    void duplicatesOnBothNodes_haveOneEffect() throws Exception {
        try (HikariDataSource pool = Sql.pool(first)) {
            Part.createEffects(pool);
        }
        CyclicBarrier together = new CyclicBarrier(2);
        onBothNodesAtOnce(pool -> {
            try (Outbox outbox = SqlOutbox.builder(pool).open();
                    GuardedParticipant stock = Part.openStock(pool);
                    Coordkit kit = Part.openTcc(pool, stock)) {
                for (int n = 0; n < 100; n++) {
                    String id = "order-" + n;
                    together.await(1, TimeUnit.MINUTES);
                    outbox.inbox("orders").once(id, connection -> Part.addEffect(connection, "once " + id));
                    together.await(1, TimeUnit.MINUTES);
                    kit.tcc()
                            .begin(id)
                            .timeout(Part.WAIT)
                            .awaitPhase2(Part.WAIT)
                            .run(tx -> tx.enlist(Part.STOCK, id))
                            .orElseThrow();
                }
                Part.awaitRows(pool, "effects WHERE effect LIKE 'confirm%'", 100);
            }
        });
        assertThat(Sql.at(first + "&sessionVariables=" + freshReads)
                        .queryForList("SELECT effect FROM effects", String.class))
                .hasSize(300)
                .doesNotHaveDuplicates();
    }

    @Test
    void overlappingWritersOfAKey_theSlowOneIsRolledBack() throws Exception {
        try (HikariDataSource one = Sql.pool(first);
                HikariDataSource other = Sql.pool(second);
                Outbox here = SqlOutbox.builder(one).open();
                Outbox there = SqlOutbox.builder(other).open()) {
            here.inTransaction(connection -> send(here, connection, "opened"));
            for (int n = 0; n < 5; n++) {
                try (Connection slow = one.getConnection()) {
                    slow.setAutoCommit(false);
                    Sql.execute(slow, "SET " + freshReads);
                    send(here, slow, "slow");
                    there.inTransaction(connection -> send(there, connection, "fast"));

                    assertLoses(slow);
                }
            }
        }
    }

    @Test
    void transactionThatLosesItsCommit_isRepeated_andItsMessageComesLast() throws Exception {
        List<String> arrived = new CopyOnWriteArrayList<>();
        try (HikariDataSource one = Sql.pool(first);
                HikariDataSource other = Sql.pool(second);
                Outbox here = SqlOutbox.builder(one).open();
                Outbox there = SqlOutbox.builder(other).open()) {
            here.inTransaction(connection -> send(here, connection, "opened"));
            AtomicInteger attempts = new AtomicInteger();
            here.inTransaction(connection -> {
                String id = send(here, connection, "slow");
                if (attempts.incrementAndGet() == 1) {
                    FutureTask<String> fast =
                            new FutureTask<>(() -> there.inTransaction(own -> send(there, own, "fast")));
                    CompletableFuture.runAsync(fast).join();
                }
                return id;
            });
            assertThat(attempts).hasValueGreaterThan(1);
            here.deliverTo("ledger", message -> arrived.add(message.read(Codec.text())));
            Patiently.await("all messages arrive", Part.WAIT, () -> arrived.size() >= 3);
        }
        assertThat(arrived).containsExactly("opened", "fast", "slow");
    }

    @Test
    void connectionToTheOtherNode_isInTheSameDatabase() throws Exception {
        try (HikariDataSource pool = Sql.pool(first);
                Outbox outbox = SqlOutbox.builder(pool).open();
                Connection other = DriverManager.getConnection(second + "&sessionVariables=" + freshReads)) {
            other.setAutoCommit(false);
            send(outbox, other, "opened");
            other.commit();
            Part.awaitRows(pool, "coordkit_outbox", 1);
        }
    }

    private static String send(Outbox outbox, Connection connection, String text) throws SQLException {
        return outbox.send(connection, "ledger", "account-1", Codec.text(), text);
    }

    final void assertTwoPhaseCommitIsRefused(String reason) {
        CoordkitConfig config = CoordkitConfig.fromMap(
                Map.of("coordkit.two-phase.log", first, "coordkit.two-phase.databases.shop.jdbc-url", first));
        assertThatThrownBy(() -> Coordkit.open(config).close())
                .isInstanceOf(ConfigurationException.class)
                .hasMessageContaining(reason);
    }
}
