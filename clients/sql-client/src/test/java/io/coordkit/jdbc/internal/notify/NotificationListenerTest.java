package io.coordkit.jdbc.internal.notify;

import static io.coordkit.jdbc.internal.notify.HintedDatabase.MAX_WAIT;
import static org.assertj.core.api.Assertions.assertThat;

import com.zaxxer.hikari.HikariDataSource;
import io.coordkit.internal.sql.Statements;
import io.coordkit.jdbc.internal.SqlClient;
import io.coordkit.jdbc.internal.SqlExecutor;
import io.coordkit.jdbc.internal.pool.ConnectionUse;
import io.coordkit.jdbc.internal.timeout.StatementTimeouts;
import io.coordkit.testkit.Patiently;
import io.coordkit.testkit.server.CoordkitServers;
import io.coordkit.testkit.server.PgBouncer;
import io.coordkit.testkit.server.PostgreSqlServer;
import io.coordkit.testkit.server.TcpProxy;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The connection on which a process hears of hints. {@code ReleaseListenerTest} has the cases of locks. */
@CoordkitServers
@Tag("extended")
class NotificationListenerTest {
    private final Semaphore woken = new Semaphore(0);
    private HintedDatabase database;
    private Hints sender;

    @BeforeEach
    void open() throws SQLException {
        database = new HintedDatabase();
        sender = database.hints(database.pool(database.url, 2));
    }

    @AfterEach
    void close() {
        database.close();
    }

    /** A hint is lost while nobody listens, so this sends many. */
    private void awaitWakeUp() {
        woken.drainPermits();
        Patiently.await("a wake-up", MAX_WAIT, () -> {
            sender.forQueue("mail").committed();
            return woken.tryAcquire();
        });
    }

    private static SqlExecutor executorOf(SqlClient client) {
        return client.sqlExecutor(ConnectionUse.STATEMENTS, StatementTimeouts.MINUTE);
    }

    /** The threads of the client belong to the group. */
    private static SqlClient clientIn(ThreadGroup group, HikariDataSource pool) {
        return CompletableFuture.supplyAsync(
                        () -> new SqlClient(pool, "The database"), task -> new Thread(group, task).start())
                .join();
    }

    private static List<String> threadsOfCoordkit(ThreadGroup group) {
        return Thread.getAllStackTraces().keySet().stream()
                .filter(thread -> group.equals(thread.getThreadGroup()))
                .map(Thread::getName)
                .filter(name -> name.startsWith("coordkit"))
                .toList();
    }

    @Test
    void componentsOnOnePool_shareOneConnection_andHearOnlyTheirQueues() {
        HikariDataSource pool = database.pool(database.url, 10);
        AtomicInteger strangers = new AtomicInteger();
        Hints otherSchema = database.hints(new SqlClient(pool, "The database"), "other");
        otherSchema.listen("mail", strangers::incrementAndGet);
        Hints hints = database.hints(pool);
        hints.listen("post", strangers::incrementAndGet);
        hints.listen("mail", woken::release);

        awaitWakeUp();
        assertThat(database.listeners()).hasSizeLessThan(2);
        assertThat(strangers).hasValue(0);

        otherSchema.close();
        awaitWakeUp();
        hints.close();
        Patiently.await("no listener", MAX_WAIT, () -> database.listeners().isEmpty());
    }

    @Test
    void listener_lowersNoBudget_andYieldsToTheApplication() throws SQLException {
        HikariDataSource pool = database.pool(database.url, 6);
        pool.setConnectionTimeout(15_000); // less than the time after which the listener exchanges its connection
        SqlClient client = new SqlClient(pool, "The database");
        Hints hints = database.hints(client, "public");
        var limits = executorOf(client).budget().limits();
        hints.listen("mail", woken::release);
        awaitWakeUp();
        assertThat(executorOf(client).budget().limits()).isEqualTo(limits);
        Patiently.await(
                "a listener that does not count as load",
                MAX_WAIT,
                () -> pool.getHikariPoolMXBean().getActiveConnections() == 1
                        && executorOf(client).connectionsInUse() == 0
                        && database.listeners().size() == 1);

        List<Connection> held = new ArrayList<>();
        while (held.size() < 6) {
            held.add(pool.getConnection());
        }
        for (Connection each : held) {
            assertThat(Statements.on(each).list(row -> row.getString(1), "SELECT pg_listening_channels()"))
                    .isEmpty();
            each.close();
        }

        awaitWakeUp();
    }

    @Test
    void smallPool_getsNoListener() {
        ThreadGroup group = new ThreadGroup("small-pool");
        Hints hints = database.hints(clientIn(group, database.pool(database.url, 4)), "public");

        hints.listen("mail", woken::release);

        Patiently.await("no threads", MAX_WAIT, () -> threadsOfCoordkit(group).isEmpty());
    }

    @Test
    void listener_needsOneThread_whichEndsIfThePoolIsClosedFirst() {
        ThreadGroup group = new ThreadGroup("closed-pool");
        HikariDataSource pool = database.pool(database.url, 10);
        database.hints(clientIn(group, pool), "public").listen("mail", woken::release);
        awaitWakeUp();
        Patiently.await(
                "one thread", MAX_WAIT, () -> threadsOfCoordkit(group).equals(List.of("coordkit-sql-listener")));

        pool.close();

        Patiently.await("no threads", MAX_WAIT, () -> threadsOfCoordkit(group).isEmpty());
    }

    /** The pool's leak detection makes the listener exchange its connection every second. */
    @Test
    void lostOrSilentConnection_isReplaced(PostgreSqlServer server) throws SQLException {
        try (TcpProxy proxy = TcpProxy.to(server.port());
                HikariDataSource pool = database.pool(
                        database.url.replace(server.address(), proxy.address()) + "&socketTimeout=3", 10)) {
            pool.setLeakDetectionThreshold(2_000);
            pool.setValidationTimeout(500);
            try (Hints hints = Patiently.open(() -> database.hints(pool))) {
                hints.listen("mail", woken::release);
                awaitWakeUp();

                for (int process : database.listeners()) {
                    database.execute("SELECT pg_terminate_backend(" + process + ")");
                }
                awaitWakeUpOnAnotherQueue(hints, "after-kill");

                proxy.forgetConnections();
                awaitWakeUpOnAnotherQueue(hints, "after-silence");
            }
        }
    }

    /** Earlier hints may still be on their way. */
    private void awaitWakeUpOnAnotherQueue(Hints hints, String queue) {
        Semaphore again = new Semaphore(0);
        hints.listen(queue, again::release);
        Patiently.await("a wake-up " + queue, MAX_WAIT, () -> {
            sender.forQueue(queue).committed();
            return again.tryAcquire();
        });
    }

    /** Other clients change the order in which the pooler lends its processes. */
    @Test
    void behindABusyPgBouncer_noProbeListens_butHintsAreSent(PostgreSqlServer server) throws Exception {
        database.hints(database.pool(database.url, 10)).listen("mail", woken::release);
        try (PgBouncer bouncer = PgBouncer.start(server);
                HikariDataSource pool = database.pool(bouncer.inFrontOf(database.url), 6)) {
            SqlClient client = new SqlClient(pool, "The database");
            sender = database.hints(client, "public");
            awaitWakeUp();
            sender.close();

            SqlExecutor executor = executorOf(client);
            NotificationProbe probe = new NotificationProbe(executor, client.executor("probe", 1));
            AtomicInteger refusals = new AtomicInteger();
            Patiently.await("many probes", MAX_WAIT.multipliedBy(2), () -> {
                CompletableFuture<?> otherClient = CompletableFuture.runAsync(
                        () -> attempt(executor, sql -> sql.one(row -> true, "SELECT pg_sleep(random() / 300)")));
                // A LISTEN on this channel fails with a syntax error.
                attempt(executor, session -> refusals.addAndGet(probe.reaches(session, "1") ? 0 : 1));
                otherClient.join();
                return refusals.get() >= 100;
            });
        }
    }

    /** A probe that times out has no result, and the listener would repeat it. */
    private static void attempt(SqlExecutor executor, SqlExecutor.Work<?> work) {
        try {
            executor.once(work);
        } catch (SQLException e) {
            assertThat(e.getMessage()).contains("no answer on a second connection");
        }
    }
}
