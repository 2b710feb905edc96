package io.coordkit.lock.sql;

import static io.coordkit.lock.sql.Requests.MAX_WAIT;
import static io.coordkit.lock.sql.Requests.TTL;
import static io.coordkit.lock.sql.Requests.answer;
import static io.coordkit.lock.sql.Requests.granted;
import static io.coordkit.lock.sql.Requests.waiting;
import static io.coordkit.lock.sql.TestDatabase.pool;
import static org.assertj.core.api.Assertions.assertThat;

import com.zaxxer.hikari.HikariDataSource;
import io.coordkit.config.Settings;
import io.coordkit.jdbc.internal.SqlClient;
import io.coordkit.lock.Hold;
import io.coordkit.lock.LockClient;
import io.coordkit.lock.Locks;
import io.coordkit.lock.Mutex;
import io.coordkit.lock.spi.Answer;
import io.coordkit.lock.spi.Candidacy;
import io.coordkit.lock.spi.LockBackend;
import io.coordkit.testkit.Patiently;
import io.coordkit.testkit.server.CoordkitServers;
import io.coordkit.testkit.server.PgBouncer;
import io.coordkit.testkit.server.PostgreSqlServer;
import io.coordkit.testkit.server.SqlEndpoint;
import io.coordkit.testkit.server.UrlDataSource;
import java.net.URL;
import java.net.URLClassLoader;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import javax.sql.DataSource;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.slf4j.Logger;

/** The connection on which a client hears of releases on PostgreSQL, and what happens if it hears nothing. */
@CoordkitServers
@Tag("extended")
class ReleaseListenerTest {
    private static final String LISTENERS =
            "pg_stat_activity WHERE datname = current_database() AND query = 'LISTEN coordkit_lock'";

    private static LockBackend using(DataSource source) {
        return new SqlLockProvider().using(source, Settings.NONE).orElseThrow();
    }

    /** Returns when the client has polled so often that it cannot be relying on notifications. */
    private static void awaitPolls(AtomicInteger polls) {
        int enough = polls.get() + 25;
        Patiently.await("many polls", MAX_WAIT.dividedBy(2), () -> polls.get() > enough);
    }

    private static WatchedDataSource counting(String part, AtomicInteger count) {
        return new WatchedDataSource(sql -> {
            count.addAndGet(sql.contains(part) ? 1 : 0);
            return sql;
        });
    }

    private static void assertWokenByTheRelease(Candidacy holder, Candidacy waiter, Semaphore woken) throws Exception {
        woken.drainPermits();
        answer(holder.abandon());
        assertThat(woken.tryAcquire(MAX_WAIT.toSeconds() / 3, TimeUnit.SECONDS)).isTrue();
        assertThat(answer(waiter.request())).isInstanceOf(Answer.Granted.class);
    }

    @Test
    void behindPgBouncer_waitersPoll_andNoSessionListens(PostgreSqlServer server) throws Exception {
        AtomicInteger polls = new AtomicInteger();
        AtomicInteger listens = new AtomicInteger();
        Semaphore woken = new Semaphore(0);
        TestDatabase database = new TestDatabase(server.createDatabase("bouncer"));
        try (PgBouncer bouncer = PgBouncer.start(server);
                HikariDataSource pool = pool(bouncer.inFrontOf(database.url()), 3);
                LockBackend holding = database.open();
                LockBackend backend = using(counting("LISTEN", listens)
                        .over(counting("SELECT name", polls).over(pool)))) {
            Candidacy holder = granted(holding, "a");
            Candidacy waiter = waiting(backend, "a", woken::release);
            awaitPolls(polls);
            assertWokenByTheRelease(holder, waiter, woken);
            assertThat(listens).hasValue(0);
        }
    }

    /** In an application server, the application has a data source, but not the classes of its driver. */
    @Test
    void withoutTheDriversClasses_waitersGetTheirLocks(PostgreSqlServer server) throws Exception {
        TestDatabase database = new TestDatabase(server.createDatabase("hidden"));
        List<URL> visible = new ArrayList<>();
        for (Class<?> type : List.of(SqlLocks.class, Locks.class, SqlClient.class, Logger.class)) {
            visible.add(type.getProtectionDomain().getCodeSource().getLocation());
        }
        URL script = LockRows.class.getResource("tables/postgresql/R__coordkit_lock_sql_001.sql");
        visible.add(script.toURI().resolve("../../../../../../").toURL());
        try (URLClassLoader application =
                        new URLClassLoader(visible.toArray(URL[]::new), ClassLoader.getPlatformClassLoader());
                LockBackend holding = database.open();
                AutoCloseable client = (AutoCloseable) application
                        .loadClass(SqlLocks.class.getName())
                        .getMethod("using", DataSource.class)
                        .invoke(null, new UrlDataSource(database.url()))) {
            Candidacy holder = granted(holding, "a");
            Object mutex = application
                    .loadClass(LockClient.class.getName())
                    .getMethod("mutex", String.class)
                    .invoke(client, "a");
            Object next = application
                    .loadClass(Mutex.class.getName())
                    .getMethod("acquireAsync", Duration.class)
                    .invoke(mutex, TTL);
            Patiently.await("the client waits", MAX_WAIT, () -> database.waiters("a") == 1);
            answer(holder.abandon());
            assertThat((Future<?>) next).succeedsWithin(MAX_WAIT.dividedBy(3));
        }
    }

    @Test
    void foreignNotification_doesNotEndTheListening(PostgreSqlServer server) throws Exception {
        TestDatabase database = new TestDatabase(server.createDatabase("foreign_payload"));
        try (LockBackend backend = database.open()) {
            Semaphore woken = new Semaphore(0);
            granted(backend, "a");
            SqlRequest waiter = (SqlRequest) waiting(backend, "a", woken::release);

            // Both arrive together, and the second one is the only reason for a wake-up. They are sent repeatedly,
            // because the server cannot tell the listener from its probe, which ignores them.
            Patiently.await("the wake-up", MAX_WAIT.dividedBy(3), () -> {
                database.execute("NOTIFY coordkit_lock, 'hello'; NOTIFY coordkit_lock, '" + waiter.ticket() + "'");
                return woken.tryAcquire();
            });
        }
    }

    @Test
    void lastConnectionOfThePool_isLeftToRequests(PostgreSqlServer server) throws Exception {
        TestDatabase database = new TestDatabase(server.createDatabase("last_connection"));
        Semaphore woken = new Semaphore(0);
        try (HikariDataSource pool = pool(database.url(), 3);
                LockBackend backend = using(pool)) {
            Candidacy holder = granted(backend, "a");
            Candidacy waiter = waiting(backend, "a", woken::release);
            Patiently.await("the client listens", MAX_WAIT, () -> database.count(LISTENERS) == 1);
            try (Connection ofApplication = pool.getConnection()) {
                assertWokenByTheRelease(holder, waiter, woken);
                assertThat(ofApplication.isClosed()).isFalse();
            }
        }
    }

    /** The probe listens on one connection, and sends on another. The application takes that one just before. */
    @Test
    void probeWithoutASecondConnection_returnsItsFirst(PostgreSqlServer server) throws Exception {
        TestDatabase database = new TestDatabase(server.createDatabase("starved_probe"));
        CompletableFuture<Boolean> isStarved = new CompletableFuture<>();
        CompletableFuture<Boolean> hasRoom = new CompletableFuture<>();
        HikariDataSource pool = new HikariDataSource() {
            @Override
            public Connection getConnection() throws SQLException {
                if (!hasRoom.isDone() && database.count(LISTENERS) == 1) {
                    isStarved.complete(true);
                    hasRoom.join();
                }
                return super.getConnection();
            }
        };
        pool.setJdbcUrl(database.url());
        pool.setMaximumPoolSize(4);
        try (pool;
                LockBackend backend = using(pool)) {
            try {
                granted(backend, "a");
                waiting(backend, "a", () -> {});
                assertThat(isStarved).succeedsWithin(MAX_WAIT);

                Patiently.await("the end of the probe", Duration.ofSeconds(4), () -> database.count(LISTENERS) == 0);
            } finally {
                hasRoom.complete(true);
            }
        }
    }

    /** A pool that is closed next would abort the listener's connection, and warn of its failed statement. */
    @Test
    void close_waitsUntilTheListenerHasReturnedItsConnection(PostgreSqlServer server) throws Exception {
        TestDatabase database = new TestDatabase(server.createDatabase("closed_listener"));
        AtomicInteger listens = new AtomicInteger();
        try (HikariDataSource pool = pool(database.url(), 5);
                LockBackend holding = database.open()) {
            granted(holding, "a");
            long closing;
            try (LockBackend backend = using(counting("LISTEN", listens).over(pool))) {
                Candidacy waiter = waiting(backend, "a", () -> {});
                Patiently.await("the client listens after its probe", MAX_WAIT, () -> listens.get() >= 3);
                answer(waiter.abandon());
                closing = System.nanoTime();
            }
            if (Duration.ofNanos(System.nanoTime() - closing).toSeconds() < 1) { // close waits no longer than that
                assertThat(pool.getHikariPoolMXBean().getActiveConnections()).isZero();
            }
        }
    }

    private static HikariDataSource reportingLeaks(String url, int size, Duration after) {
        HikariDataSource pool = new HikariDataSource();
        pool.setJdbcUrl(url);
        pool.setMaximumPoolSize(size);
        pool.setLeakDetectionThreshold(after.toMillis());
        return pool;
    }

    /** The pool gives a thread its last connection again. Its leak detection makes the listener ask every second. */
    @Test
    @Tag("topology")
    void afterASwitchover_theListenerLeavesTheOldPrimary() throws Exception {
        try (SqlEndpoint endpoint = SqlEndpoint.postgreSql();
                HikariDataSource pool = reportingLeaks(endpoint.createDatabase("moved"), 10, Duration.ofSeconds(2));
                LockBackend backend = using(pool)) {
            Semaphore woken = new Semaphore(0);
            granted(backend, "a");
            SqlRequest waiter = (SqlRequest) waiting(backend, "a", woken::release);
            TestDatabase oldPrimary = new TestDatabase(endpoint.first().jdbcUrl("moved"));
            TestDatabase newPrimary = new TestDatabase(endpoint.second().jdbcUrl("moved"));
            Patiently.await("the wake-up", MAX_WAIT.dividedBy(3), () -> {
                oldPrimary.execute("NOTIFY coordkit_lock, '" + waiter.ticket() + "'");
                return woken.tryAcquire();
            });

            endpoint.switchOver();

            Patiently.await("the client listens again", MAX_WAIT.dividedBy(2), () -> newPrimary.count(LISTENERS) == 1);
        }
    }

    @Test
    void longWait_isNotReportedAsALeak(PostgreSqlServer server) throws Exception {
        TestDatabase database = new TestDatabase(server.createDatabase("leaks"));
        try (HikariDataSource pool = reportingLeaks(database.url(), 10, Duration.ofSeconds(3));
                CapturedLog log = new CapturedLog()) {
            try (LockClient locks = SqlLocks.using(pool);
                    LockClient other = SqlLocks.connect(database.url());
                    Hold own = locks.mutex("own").acquire(MAX_WAIT);
                    Hold taken = other.mutex("a").acquire(MAX_WAIT)) {
                assertThat(locks.mutex(taken.name()).tryAcquire(Duration.ofSeconds(4)))
                        .isEmpty();
                own.check();
            }
            assertThat(log.text()).doesNotContain("leak");
        }
    }

    /** A small pool cannot exchange the connection for renewals, so it reports that one. */
    @Test
    void smallPool_reportsOnlyOneLeak(PostgreSqlServer server) throws Exception {
        try (HikariDataSource pool = reportingLeaks(server.createDatabase("one_leak"), 4, Duration.ofSeconds(2));
                CapturedLog log = new CapturedLog()) {
            try (LockBackend backend = using(pool)) {
                granted(backend, "a");
                Patiently.await("the report", MAX_WAIT, () -> log.text().contains("leak detection triggered"));
                granted(backend, "b");
                Connection leaked = pool.getConnection(); // reported after any connection that was borrowed before
                Patiently.await(
                        "the test's own leak", MAX_WAIT, () -> log.text().contains("smallPool_reportsOnlyOneLeak"));
                leaked.close();
                assertThat(log.text().split("leak detection triggered", -1)).hasSize(3);
            }
        }
    }
}
