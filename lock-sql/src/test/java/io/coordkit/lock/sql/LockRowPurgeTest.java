package io.coordkit.lock.sql;

import static io.coordkit.lock.sql.Requests.MAX_WAIT;
import static io.coordkit.lock.sql.Requests.grant;
import static io.coordkit.lock.sql.Requests.granted;
import static org.assertj.core.api.Assertions.assertThat;

import io.coordkit.jdbc.internal.source.DriverLogin;
import io.coordkit.lock.spi.LockBackend;
import io.coordkit.testkit.Patiently;
import io.coordkit.testkit.server.CoordkitServers;
import io.coordkit.testkit.server.PostgreSqlServer;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The rows of locks that are no longer used go by themselves. */
@CoordkitServers
@Tag("extended")
class LockRowPurgeTest {
    private static final long DAY_IN_MICROS = Duration.ofDays(1).toMillis() * 1000;
    private static final String AGE = "UPDATE coordkit_lock SET last_grant = last_grant - " + (DAY_IN_MICROS + 1000);

    static void deleteAsIfLater(SqlDatabase client, Duration later) {
        client.rowPurge().granted(System.nanoTime() + later.toNanos());
        Patiently.await(
                "the end of the purge", MAX_WAIT, () -> !client.rowPurge().isRunning());
    }

    private static List<String> names(TestDatabase database) {
        return database.sql()
                .withHandle(handle -> handle.createQuery("SELECT name FROM coordkit_lock")
                        .map((row, context) -> SqlRequest.text(row.getBytes(1)))
                        .list());
    }

    @Test
    void onlyRowsThatAreOldAndFree_areDeleted_andTokensStillRise() throws Exception {
        for (TestDatabase database : TestDatabase.ofEachKind("old_rows")) {
            SqlDatabase client = SqlDatabase.connect(database.url(), DriverLogin.NONE, Optional.empty());
            try (LockBackend backend = new SqlLockBackend(client)) {
                deleteAsIfLater(client, Duration.ofMinutes(1)); // so that no grant starts a search
                long before = grant(backend, "old");
                granted(backend, "held");
                grant(backend, "reserved");
                database.execute(
                        "UPDATE coordkit_lock SET reserved_until = ? WHERE name = ?",
                        Long.MAX_VALUE,
                        SqlRequest.bytes("reserved"));
                database.execute(AGE);
                grant(backend, "recent");

                deleteAsIfLater(client, Duration.ofHours(3));
                assertThat(names(database)).as("before the next search is due").hasSize(4);
                deleteAsIfLater(client, Duration.ofHours(9));
                assertThat(names(database)).containsExactlyInAnyOrder("held", "reserved", "recent");
                assertThat(grant(backend, "old")).isGreaterThan(before);
            }
        }
    }

    @Test
    void aGrant_startsTheSearch_whichDeletesAllOldRows(PostgreSqlServer server) throws Exception {
        TestDatabase database = new TestDatabase(server.createDatabase("many_old_rows"));
        SqlDatabase client = SqlDatabase.connect(database.url(), DriverLogin.NONE, Optional.empty());
        try (LockBackend backend = new SqlLockBackend(client)) {
            database.execute("INSERT INTO coordkit_lock (name, holder, last_grant, expires_at)"
                    + " SELECT int4send(n), '', n, 0 FROM generate_series(1, 2500) n");
            client.rowPurge().dueIn(Duration.ZERO);
            grant(backend, "a");
            Patiently.await(
                    "only the new row is left", MAX_WAIT, () -> names(database).equals(List.of("a")));
        }
    }

    @Test
    void accountThatMayNotDelete_isWarnedOnce_andGetsItsLocks(PostgreSqlServer server) throws Exception {
        TestDatabase database = new TestDatabase(server.createDatabase("no_delete"));
        database.open().close();
        database.execute("CREATE USER keeper PASSWORD 'secret'");
        database.execute("GRANT SELECT, INSERT, UPDATE ON coordkit_lock TO keeper");
        SqlDatabase client =
                SqlDatabase.connect(database.urlOf("keeper", "secret"), DriverLogin.NONE, Optional.empty());
        try (LockBackend backend = new SqlLockBackend(client);
                CapturedLog log = new CapturedLog()) {
            deleteAsIfLater(client, Duration.ofDays(1));
            deleteAsIfLater(client, Duration.ofDays(2));
            assertThat(log.text()).containsOnlyOnce("Grant the account the right DELETE");
            granted(backend, "a");
        }
    }
}
