package io.coordkit.lock.sql;

import static io.coordkit.lock.sql.TestDatabase.pool;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.zaxxer.hikari.HikariDataSource;
import io.coordkit.BackendUnreachableException;
import io.coordkit.ConfigurationException;
import io.coordkit.config.Settings;
import io.coordkit.lock.Hold;
import io.coordkit.lock.LockClient;
import io.coordkit.lock.LockOptions;
import io.coordkit.lock.Locks;
import io.coordkit.lock.spi.LockBackend;
import io.coordkit.observe.CoordObserver;
import io.coordkit.testkit.Patiently;
import io.coordkit.testkit.server.CoordkitServers;
import io.coordkit.testkit.server.FreePort;
import io.coordkit.testkit.server.MariaDbServer;
import io.coordkit.testkit.server.PostgreSqlServer;
import io.coordkit.testkit.server.SqlServer;
import io.coordkit.testkit.server.UrlDataSource;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.jdbi.v3.core.Jdbi;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What the contract does not cover: the user's own data source, the table, and databases that are rejected. */
@CoordkitServers
@Tag("extended")
class SqlLocksTest {
    private static final Duration MAX_WAIT = Duration.ofSeconds(20);

    @Test
    void tokens_riseAfterReleases_andAfterAllRowsWereDeleted(PostgreSqlServer postgreSql, MariaDbServer mariaDb)
            throws Exception {
        for (SqlServer server : List.of(postgreSql, mariaDb)) {
            TestDatabase database = new TestDatabase(server.createDatabase("tokens"));
            try (LockClient locks = SqlLocks.connect(database.url())) {
                long last = 0;
                for (int round = 0; round < 10; round++) {
                    try (Hold hold = locks.mutex("a").acquire(MAX_WAIT)) {
                        assertThat(hold.token()).isGreaterThan(last);
                        last = hold.token();
                    }
                    if (round % 5 == 4) {
                        database.delete("a");
                    }
                }
            }
        }
    }

    @Test
    void aFreeLock_costsOneStatement_andItsReleaseAnother(PostgreSqlServer postgreSql, MariaDbServer mariaDb)
            throws Exception {
        int pairs = 10;
        for (String url : List.of(
                postgreSql.createDatabase("cost"),
                mariaDb.createDatabase("cost"),
                "jdbc:h2:mem:cost;DB_CLOSE_DELAY=-1")) {
            WatchedDataSource watched = new WatchedDataSource();
            try (HikariDataSource pool = pool(url, 6);
                    LockClient locks = SqlLocks.using(watched.over(pool))) {
                Hold hold = locks.mutex("a").acquire(MAX_WAIT);
                List<Long> statements = new ArrayList<>();
                for (int i = 0; i < pairs; i++) {
                    long before = watched.statements();
                    hold.close();
                    hold = locks.mutex("a").acquire(MAX_WAIT);
                    statements.add(watched.statements() - before);
                }
                // If the machine is busy for seconds, a renewal or a retried call may come in between.
                assertThat(statements.stream().sorted().toList().get(pairs / 2))
                        .as("the median of %s", statements)
                        .isEqualTo(2);
                hold.close();
            }
        }
    }

    @Test
    void aNewName_costsAtMostThreeStatements() throws Exception {
        for (TestDatabase database : TestDatabase.ofEachKind("new_cost")) {
            WatchedDataSource watched = new WatchedDataSource();
            SqlDatabase client =
                    SqlDatabase.open(watched.over(new UrlDataSource(database.url())), Optional.empty(), () -> {});
            client.rowPurge().dueIn(Duration.ofDays(1));
            try (LockBackend backend = new SqlLockBackend(client)) {
                long before = watched.statements();
                Requests.granted(backend, "a");
                assertThat(watched.statements() - before).isBetween(2L, 3L);
            }
        }
    }

    /** An application that holds all other connections of the pool must not lose its locks. */
    @Test
    void locksAreRenewed_whileTheApplicationUsesAllConnections(PostgreSqlServer server) throws Exception {
        Duration ttl = Duration.ofSeconds(18); // a busy machine may delay a renewal
        try (HikariDataSource pool = pool(server.createDatabase("busy"), 3);
                LockClient locks = SqlLocks.using(pool, LockOptions.DEFAULTS.withTtl(ttl), CoordObserver.NONE);
                Hold hold = locks.mutex("a").acquire(MAX_WAIT)) {
            List<Connection> others = allFree(pool);
            Patiently.awaitRenewal(hold);
            for (Connection other : others) {
                other.close();
            }
        }
    }

    /** Takes all connections that the pool can still give. */
    private static List<Connection> allFree(HikariDataSource pool) throws SQLException {
        List<Connection> taken = new ArrayList<>();
        int free = pool.getMaximumPoolSize() - pool.getHikariPoolMXBean().getActiveConnections();
        for (int i = 0; i < free; i++) {
            taken.add(pool.getConnection());
        }
        return taken;
    }

    @Test
    void requestWithoutAConnection_isReported_andNeverSentLater() throws Exception {
        AtomicInteger taken = new AtomicInteger();
        CountDownLatch released = new CountDownLatch(1);
        WatchedDataSource watched = new WatchedDataSource(sql -> {
            if (sql.contains("last_grant + 1")) {
                taken.incrementAndGet();
            } else if (sql.contains("holder = ''")) {
                released.countDown();
            }
            return sql;
        });
        try (HikariDataSource pool = pool("jdbc:h2:mem:late;DB_CLOSE_DELAY=-1", 3);
                LockClient locks = SqlLocks.using(watched.over(pool))) {
            List<Connection> others = allFree(pool);
            assertThatThrownBy(locks.mutex("a")::tryAcquire)
                    .hasMessageContaining("Lock database did not answer within 5 s")
                    .hasMessageContaining("no free connection");
            for (Connection other : others) {
                other.close();
            }
            assertThat(released.await(MAX_WAIT.toMillis(), TimeUnit.MILLISECONDS))
                    .isTrue();
            Patiently.await(
                    "all calls have ended",
                    MAX_WAIT,
                    () -> pool.getHikariPoolMXBean().getActiveConnections() == 0);
            assertThat(taken).hasValue(0);
        }
    }

    /** A proxy in front of MySQL can send queries to a replica that lags behind. */
    @Test
    void laggingReplica_neitherHidesNorEndsALock(MariaDbServer mariaDb) throws Exception {
        WatchedDataSource lagging = new WatchedDataSource(
                sql -> sql.startsWith("SELECT holder") && !sql.contains("FOR UPDATE") ? sql + " AND 1 = 0" : sql);
        for (String url : List.of("jdbc:h2:mem:replica;DB_CLOSE_DELAY=-1", mariaDb.createDatabase("replica"))) {
            LockOptions options = LockOptions.DEFAULTS.withTtl(Duration.ofSeconds(18));
            try (HikariDataSource pool = pool(url, 6);
                    LockClient locks = SqlLocks.using(lagging.over(pool), options, CoordObserver.NONE);
                    Hold hold = locks.mutex("a").tryAcquire().orElseThrow()) {
                Patiently.awaitRenewal(hold);
            }
        }
    }

    @Test
    void usersDataSource_staysOpen_withItsTimeouts(PostgreSqlServer server) throws Exception {
        try (HikariDataSource pool = pool(server.createDatabase("own"), 3)) {
            try (LockClient locks = SqlLocks.using(pool)) {
                locks.mutex("a").acquire(MAX_WAIT).close();
            }
            for (int i = 0; i < 3; i++) {
                Connection connection = pool.getConnection(); // closed with the pool
                assertThat(connection.isValid(1)).isTrue();
                assertThat(connection.getNetworkTimeout()).isZero();
            }
        }
    }

    /** Some applications choose the schema of each connection. All of them must use the same lock table. */
    @Test
    void schemaOfAConnection_doesNotChangeTheTable(PostgreSqlServer server) throws Exception {
        String url = server.createDatabase("schemas");
        Jdbi.create(url).useHandle(handle -> handle.execute("CREATE SCHEMA tenant"));
        try (HikariDataSource pool = pool(url, 6);
                LockClient locks = SqlLocks.using(pool)) {
            try (Connection connection = pool.getConnection()) {
                connection.createStatement().execute("SET search_path = tenant");
            }
            locks.mutex("a").acquire(MAX_WAIT).close();
        }
    }

    @Test
    void missingRight_isReportedWithTheSql(PostgreSqlServer postgreSql, MariaDbServer mariaDb) {
        for (SqlServer server : List.of(postgreSql, mariaDb)) {
            String url = server.createDatabase("rights");
            String quoted = server == mariaDb ? "ann@'%' IDENTIFIED BY 'secret'" : "ann PASSWORD 'secret'";
            Jdbi.create(url).useHandle(handle -> {
                handle.execute("CREATE USER " + quoted);
                handle.execute(
                        server == mariaDb
                                ? "GRANT SELECT ON rights.* TO ann"
                                : "REVOKE CREATE ON SCHEMA public FROM PUBLIC");
            });
            Settings ann = new Settings("", Map.of("user", "ann", "password", "secret"));
            String anonymous = url.replaceFirst("user=[^&]*&(password=[^&]*&)?", "");
            assertThatThrownBy(() -> Locks.open(anonymous, ann, CoordObserver.NONE))
                    .isInstanceOf(ConfigurationException.class)
                    .hasMessageContaining("CREATE TABLE IF NOT EXISTS coordkit_lock")
                    .hasMessageContaining("Grant")
                    .hasMessageNotContaining("secret");

            SqlLocks.connect(url).close(); // as the administrator
            Jdbi.create(url)
                    .useHandle(handle -> handle.execute("GRANT SELECT, INSERT, UPDATE ON coordkit_lock TO ann"));
            Locks.open(anonymous, ann, CoordObserver.NONE).close();
        }
    }

    @Test
    void clientsThatStartTogether_createOneTable(PostgreSqlServer server) throws Exception {
        String url = server.createDatabase("together");
        try (HikariDataSource pool = pool(url, 16)) {
            assertThatCode(() -> Stream.generate(() -> pool)
                            .limit(16)
                            .parallel()
                            .forEach(source -> SqlLocks.using(source).close()))
                    .doesNotThrowAnyException();
        }
    }

    @Test
    void unsuitableDatabase_isRefused(PostgreSqlServer server, @TempDir Path directory) {
        assertThatThrownBy(() -> SqlLocks.connect("jdbc:h2:file:" + directory.resolve("lossy")))
                .isInstanceOf(ConfigurationException.class)
                .hasMessageContaining("WRITE_DELAY=0");
        String url = server.createDatabase("lossy");
        assertThatThrownBy(() -> SqlLocks.connect(url + "&options=-c%20synchronous_commit=off"))
                .isInstanceOf(ConfigurationException.class)
                .hasMessageContaining("synchronous_commit is off");
        String nowhere = "jdbc:postgresql://127.0.0.1:" + FreePort.find() + "/app";
        assertThatThrownBy(() -> SqlLocks.connect(nowhere + "?user=ann&password=secret"))
                .isInstanceOf(BackendUnreachableException.class)
                .hasMessageContaining(nowhere)
                .hasMessageNotContaining("secret");
    }
}
