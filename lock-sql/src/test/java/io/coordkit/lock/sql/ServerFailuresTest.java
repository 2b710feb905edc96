package io.coordkit.lock.sql;

import static io.coordkit.lock.sql.Requests.MAX_WAIT;
import static io.coordkit.lock.sql.Requests.TTL;
import static io.coordkit.lock.sql.Requests.answer;
import static io.coordkit.lock.sql.Requests.granted;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.coordkit.BackendUnreachableException;
import io.coordkit.lock.spi.Answer;
import io.coordkit.lock.spi.Candidacy;
import io.coordkit.lock.spi.LockBackend;
import io.coordkit.lock.spi.Renewal;
import io.coordkit.testkit.Patiently;
import io.coordkit.testkit.server.CoordkitServers;
import io.coordkit.testkit.server.PostgreSqlServer;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Locks on a server that crashes, misses its standby, ends sessions or rejects concurrent writes. */
@CoordkitServers
@Tag("extended")
class ServerFailuresTest {
    private static void configure(TestDatabase database, String name, String value) {
        database.execute("ALTER SYSTEM SET " + name + " = '" + value + "'");
        database.execute("SELECT pg_reload_conf()");
        Patiently.await(
                name + " is set",
                MAX_WAIT,
                () -> database.count("pg_settings WHERE name = '" + name + "' AND setting = '" + value + "'") == 1);
    }

    @Test
    void releaseAndExtensionOfALease_surviveACrash() throws Exception {
        try (PostgreSqlServer server = PostgreSqlServer.start("--wal_writer_delay=10s")) {
            TestDatabase database = TestDatabase.on(server);
            try (LockBackend backend = database.open()) {
                Candidacy job = granted(backend, "job");
                answer(job.keepFor(Duration.ofHours(1)));
                answer(job.abandon());
            }
            server.kill9();
            server.restart();
            assertThat(database.used()).isEmpty();

            try (LockBackend backend = database.open()) {
                answer(granted(backend, "job").keepFor(Duration.ofDays(1)));
            }
            server.kill9();
            server.restart();
            assertThat(database.number("expires_at - last_grant / 1000", "job"))
                    .isGreaterThanOrEqualTo(Duration.ofDays(1).toMillis());
        }
    }

    @Test
    void withoutTheStandby_nothingIsConfirmed_andNoSessionKeepsWaiting() throws Exception {
        try (PostgreSqlServer server = PostgreSqlServer.start();
                LockBackend backend = TestDatabase.on(server).open()) {
            TestDatabase database = TestDatabase.on(server);
            List<Candidacy> held = List.of(granted(backend, "held"));
            configure(database, "synchronous_standby_names", "standby");
            Candidacy request = backend.stand("new", TTL, () -> {});
            for (int attempt = 0; attempt < 2; attempt++) { // the second one sees what the first one has written
                for (CompletionStage<?> call :
                        List.of(request.request(), backend.renew(held).get(0))) {
                    assertThatThrownBy(() -> answer(call)).hasCauseInstanceOf(BackendUnreachableException.class);
                }
            }
            Patiently.await(
                    "no session waits",
                    MAX_WAIT.dividedBy(6),
                    () -> database.count("pg_stat_activity WHERE wait_event = 'SyncRep'") == 0);
            configure(database, "synchronous_standby_names", "");
            assertThat(answer(request.request())).isInstanceOf(Answer.Granted.class);
        }
    }

    /** As after a switchover: the open sessions reject writes, and new ones accept them. */
    @Test
    void sessionsThatRefuseWrites_areReplaced(PostgreSqlServer server) throws Exception {
        TestDatabase database = new TestDatabase(server.createDatabase("switchover"));
        try (LockBackend backend = database.open()) {
            database.execute("CREATE TABLE demoted AS SELECT now() AS at");
            database.execute("CREATE FUNCTION refuse() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN IF EXISTS (SELECT 1"
                    + " FROM pg_stat_activity, demoted WHERE pid = pg_backend_pid() AND backend_start < at) THEN"
                    + " RAISE read_only_sql_transaction; END IF; RETURN NULL; END $$");
            database.execute("CREATE TRIGGER refuse BEFORE UPDATE ON coordkit_lock EXECUTE FUNCTION refuse()");
            granted(backend, "a");
        }
    }

    @Test
    void leaseAndRenewal_areRepeatedIfTheServerHasEndedTheSession(PostgreSqlServer server) throws Exception {
        TestDatabase database = new TestDatabase(server.createDatabase("ended"));
        String endSessions = "SELECT pg_terminate_backend(pid) FROM pg_stat_activity"
                + " WHERE datname = current_database() AND pid <> pg_backend_pid()";
        try (LockBackend backend = database.open()) {
            Candidacy job = granted(backend, "job");
            database.execute(endSessions);
            assertThat(answer(job.keepFor(TTL))).isInstanceOf(Renewal.Extended.class);
            database.execute(endSessions);
            assertThat(answer(backend.renew(List.of(job)).get(0))).isInstanceOf(Renewal.Extended.class);
        }
    }

    /** A sequence counts the attempts, because a rollback does not reset it. */
    @Test
    void request_isRepeatedAfterManySerializationFailures(PostgreSqlServer server) throws Exception {
        TestDatabase database = new TestDatabase(server.createDatabase("conflicts"));
        try (LockBackend backend = database.open()) {
            database.execute("CREATE SEQUENCE attempt");
            database.execute("CREATE FUNCTION refuse() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN"
                    + " IF nextval('attempt') <= 10 THEN RAISE serialization_failure; END IF; RETURN NULL; END $$");
            database.execute("CREATE TRIGGER refuse BEFORE UPDATE ON coordkit_lock EXECUTE FUNCTION refuse()");
            granted(backend, "a");
        }
    }
}
