package io.coordkit.lock.sql;

import static io.coordkit.lock.sql.Requests.MAX_WAIT;
import static io.coordkit.lock.sql.Requests.TTL;
import static io.coordkit.lock.sql.Requests.answer;
import static io.coordkit.lock.sql.Requests.granted;
import static io.coordkit.lock.sql.TestDatabase.pool;
import static org.assertj.core.api.Assertions.assertThat;

import com.zaxxer.hikari.HikariDataSource;
import io.coordkit.lock.Hold;
import io.coordkit.lock.LockClient;
import io.coordkit.lock.spi.Candidacy;
import io.coordkit.lock.spi.LockBackend;
import io.coordkit.lock.spi.Renewal;
import io.coordkit.testkit.Patiently;
import io.coordkit.testkit.server.CoordkitServers;
import io.coordkit.testkit.server.PgBouncer;
import io.coordkit.testkit.server.PostgreSqlServer;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.Statement;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.postgresql.PGConnection;
import org.postgresql.PGNotification;

/** On PostgreSQL, the statement that releases a lock also notifies the next waiter. */
@CoordkitServers
@Tag("extended")
class NotifyingReleaseTest {
    private static final String BOTH = "release and notify";
    private static final String RELEASE = "release";
    private static final String NOTIFY = "notify";

    private final List<String> statements = new CopyOnWriteArrayList<>();

    private LockBackend watched(HikariDataSource pool) {
        WatchedDataSource watch = new WatchedDataSource(sql -> {
            if (sql.contains("SET holder = ''")) {
                statements.add(sql.contains("pg_notify") ? BOTH : RELEASE);
            } else if (sql.contains("pg_notify")) {
                statements.add(NOTIFY);
            }
            return sql;
        });
        return new SqlLockBackend(SqlDatabase.open(watch.over(pool), Optional.empty(), () -> {}));
    }

    /** Takes a lock, and puts the tickets 7 and 8 into its queue. A real waiter would also send probes. */
    private static Candidacy withWaiters(TestDatabase database, LockBackend backend, String name) throws Exception {
        Candidacy holder = granted(backend, name);
        database.execute("UPDATE coordkit_lock SET waiters = '{7, 8}' WHERE name = ?", (Object) SqlRequest.bytes(name));
        return holder;
    }

    @Test
    void release_notifiesInItsStatement_alsoThroughPgBouncer(PostgreSqlServer server) throws Exception {
        TestDatabase database = new TestDatabase(server.createDatabase("notifying"));
        try (PgBouncer bouncer = PgBouncer.start(server);
                HikariDataSource pool = pool(bouncer.inFrontOf(database.url()), 3);
                LockBackend backend = watched(pool);
                Connection listener = DriverManager.getConnection(database.url());
                Statement listen = listener.createStatement()) {
            listen.execute("LISTEN coordkit_lock");

            answer(granted(backend, "without waiters").abandon());
            answer(withWaiters(database, backend, "a").abandon());

            assertThat(listener.unwrap(PGConnection.class).getNotifications((int) MAX_WAIT.toMillis()))
                    .extracting(PGNotification::getParameter)
                    .containsExactly("7 8");
            assertThat(statements).containsExactly(BOTH, BOTH);
        }
    }

    @Test
    void releaseThatWaitsForTheDisk_notifiesSeparately(PostgreSqlServer server) throws Exception {
        TestDatabase database = new TestDatabase(server.createDatabase("notifying_lease"));
        try (HikariDataSource pool = pool(database.url(), 3);
                LockBackend backend = watched(pool)) {
            Candidacy job = withWaiters(database, backend, "a");
            answer(job.keepFor(TTL));
            answer(job.abandon());

            assertThat(statements).containsExactly(RELEASE, NOTIFY);
        }
    }

    /** A real queue holds 8 GB. The trigger fails as a full one does: at the commit, and with the same SQL state. */
    @Test
    void fullQueueOfNotifications_undoesNoRelease_andIsForgottenAfterwards(PostgreSqlServer server) throws Exception {
        TestDatabase database = new TestDatabase(server.createDatabase("full_queue"));
        try (HikariDataSource pool = pool(database.url(), 3);
                LockBackend backend = watched(pool)) {
            database.execute("CREATE FUNCTION refuse() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN"
                    + " RAISE program_limit_exceeded; END $$");
            database.execute("CREATE CONSTRAINT TRIGGER refuse AFTER UPDATE ON coordkit_lock INITIALLY DEFERRED"
                    + " FOR EACH ROW WHEN (NEW.name = 'a' AND current_query() LIKE '%pg_notify%')"
                    + " EXECUTE FUNCTION refuse()");

            answer(withWaiters(database, backend, "a").abandon());
            answer(withWaiters(database, backend, "b").abandon());

            assertThat(database.number("notified", "a")).isEqualTo(7);
            assertThat(statements).containsExactly(BOTH, RELEASE, NOTIFY, BOTH);
        }
    }

    /** The server checks the right even if no waiter is notified. Each refusal is an error in its log. */
    @Test
    void withoutTheRightToNotify_onlyOneReleaseIsRefused_andWaitersGetTheirLocks(PostgreSqlServer server)
            throws Exception {
        TestDatabase database = new TestDatabase(server.createDatabase("no_notify"));
        database.open().close();
        database.execute("DROP ROLE IF EXISTS mute");
        database.execute("CREATE ROLE mute LOGIN PASSWORD 'secret'");
        database.execute("GRANT ALL ON coordkit_lock TO mute");
        database.execute("REVOKE EXECUTE ON FUNCTION pg_notify FROM PUBLIC");
        try (HikariDataSource pool = pool(database.urlOf("mute", "secret"), 10)) {
            try (LockBackend backend = watched(pool)) {
                answer(granted(backend, "a").abandon());
                answer(granted(backend, "a").abandon());
                assertThat(statements).containsExactly(BOTH, RELEASE, RELEASE);
            }
            try (LockClient holding = SqlLocks.using(pool);
                    LockClient waiting = SqlLocks.using(pool)) {
                Hold held = holding.mutex("a").acquire(MAX_WAIT);
                CompletableFuture<Hold> next = waiting.mutex("a").acquireAsync(MAX_WAIT);
                Patiently.await("the client waits", MAX_WAIT, () -> database.waiters("a") == 1);
                held.close();
                assertThat(next).succeedsWithin(MAX_WAIT.dividedBy(4)); // half of the TTL
                next.join().close();
            }
            try (LockBackend backend = watched(pool);
                    LockClient operator = SqlLocks.using(pool)) {
                withWaiters(database, backend, "stuck");
                assertThat(operator.admin().forceReleaseImmediately("stuck", "it hangs"))
                        .isPresent();
                assertThat(answer(withWaiters(database, backend, "job").keepFor(Duration.ofSeconds(1))))
                        .as("a short lease, which wakes the first waiter")
                        .isInstanceOf(Renewal.Extended.class);
            }
        }
    }
}
