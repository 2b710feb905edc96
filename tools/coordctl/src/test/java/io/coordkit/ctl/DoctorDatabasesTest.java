package io.coordkit.ctl;

import static org.assertj.core.api.Assertions.assertThat;

import io.coordkit.internal.sql.CommitRisk;
import io.coordkit.testkit.server.CoordkitServers;
import io.coordkit.testkit.server.MariaDbServer;
import io.coordkit.testkit.server.PostgreSqlServer;
import io.coordkit.testkit.server.SqlServer;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.HashMap;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@CoordkitServers
@Tag("extended")
class DoctorDatabasesTest {
    private static Map<String, String> allParts(ScratchDatabase database, String url) {
        return new HashMap<>(Map.of(
                "coordkit.schema",
                database.name(),
                "coordkit.locks.uri",
                url,
                "coordkit.ids.order.type",
                "segment",
                "coordkit.ids.order.store",
                url,
                "coordkit.two-phase.log",
                url,
                "coordkit.two-phase.name",
                "a",
                "coordkit.two-phase.home",
                "shop",
                "coordkit.two-phase.databases.orders.jdbc-url",
                url,
                "coordkit.two-phase.databases.orders.max-connections",
                "4"));
    }

    @Test
    void goodPostgreSql_hasNothingToCorrect() throws SQLException {
        try (PostgreSqlServer server = PostgreSqlServer.start(
                "--fsync=on", "--full_page_writes=on", "--idle_in_transaction_session_timeout=5min")) {
            ScratchDatabase database = ScratchDatabase.on(server).withTables();
            Map<String, String> settings = allParts(database, database.url());

            DoctorRun.of(settings, "--strict")
                    .exits(ExitCode.DONE)
                    .has("ok", "durability", "[\"locks\",\"ids.order\",\"two-phase\",\"two-phase.databases.orders\"]");
        }
    }

    @Test
    void badPostgreSql_namesEachSetting() throws SQLException {
        try (PostgreSqlServer server = PostgreSqlServer.start("--fsync=off", "--max_prepared_transactions=0")) {
            ScratchDatabase database = ScratchDatabase.on(server).withTables();

            DoctorRun.of(allParts(database, database.url()))
                    .exits(ExitCode.FAILED)
                    .has("warning", "durability", "\"remedy\":\"Run ALTER SYSTEM SET fsync = on")
                    .has("problem", "durability", "two-phase.databases.orders", "fsync = on")
                    .has("warning", "idle_in_transaction_session_timeout")
                    .has("problem", "two-phase commit", "\"remedy\":\"Set max_prepared_transactions");
        }
    }

    @Test
    void settingsOfThePostgreSqlAccount_count(PostgreSqlServer server) throws SQLException {
        ScratchDatabase database = ScratchDatabase.on(server)
                .withTables("--part=locks")
                .run(
                        "ALTER ROLE @ SET synchronous_commit = off",
                        "ALTER ROLE @ SET default_transaction_read_only = on",
                        "CREATE TABLE public.coordkit_lock (n INT)");

        DoctorRun.ofLocks(database.url())
                .exits(ExitCode.FAILED)
                .has("problem", "durability", "synchronous_commit is off", "\"remedy\":\"Switch it on")
                .has("problem", "primary")
                .has("warning", "coordkit_lock", "but public has such a table");
    }

    @Test
    void missingTables_onPostgreSql_areNotCreated(PostgreSqlServer server) throws SQLException {
        missingTables(server, "postgresql");
    }

    @Test
    void missingTables_onMariaDb_areNotCreated(MariaDbServer server) throws SQLException {
        missingTables(server, "mysql");
    }

    private static void missingTables(SqlServer server, String kind) throws SQLException {
        ScratchDatabase database = ScratchDatabase.on(server);

        DoctorRun.of(allParts(database, database.adminUrl()))
                .exits(ExitCode.DONE)
                .has("warning", "coordkit_txn_log", "The first start creates it");
        DoctorRun.of(allParts(database, database.url()))
                .exits(ExitCode.FAILED)
                .has(
                        "problem",
                        "coordkit_lock",
                        "coordctl schema --for " + kind + " --part locks --schema " + database.name())
                .has("problem", "id_generator")
                .has("problem", "coordkit_xa_resource");
        assertThat(database.tables()).isEmpty();
    }

    @Test
    void tablesThatDiffer_missingRights_andRowsThatNeedAttention_areFound(PostgreSqlServer server) throws SQLException {
        ScratchDatabase database = ScratchDatabase.on(server)
                .withTables()
                .run(
                        "REVOKE DELETE ON @.coordkit_lock FROM @",
                        "REVOKE UPDATE ON @.coordkit_xa_resource FROM @",
                        "REVOKE UPDATE ON @.id_generator FROM @",
                        "ALTER TABLE @.id_generator ALTER COLUMN max_id TYPE INT",
                        "ALTER TABLE @.coordkit_txn_coordinator SET UNLOGGED",
                        "ALTER TABLE @.coordkit_txn_log DROP COLUMN traceparent",
                        "INSERT INTO @.coordkit_txn_log VALUES ('g', 2, 1, 1, 'a/1', '', 0, 0, 1, '', '')");
        Map<String, String> settings = allParts(database, database.url());
        settings.put("coordkit.two-phase.databases.orders.max-connections", "1000");

        DoctorRun.of(settings)
                .exits(ExitCode.FAILED)
                .has("warning", "coordkit_lock", "GRANT DELETE")
                .has("problem", "coordkit_xa_resource", "cannot be written to")
                .has("problem", "id_generator", "GRANT UPDATE")
                .has("warning", "id_generator", "2147483647")
                .has("problem", "coordkit_txn_coordinator", "UNLOGGED", "\"remedy\":\"Stop all processes")
                .has("warning", "coordkit_txn_log", "ADD COLUMN traceparent")
                .has("warning", "coordkit_txn_log", "need attention", "#a-transaction-needs-attention")
                .has("warning", "two-phase commit", "can prepare 1000");
    }

    @Test
    void participantsOnTheApplicationsPool_needShortWaitsAndRoom(PostgreSqlServer server) throws SQLException {
        ScratchDatabase database = ScratchDatabase.on(server)
                .withTables()
                .run(
                        "INSERT INTO @.coordkit_tcc_guard VALUES ('g', '1', 'stock', 1, 1, '', NULL, 'h', 'c', 0, 0, 0, 1, 0)");
        Map<String, String> settings = new HashMap<>(Map.of(
                "spring.datasource.url", database.url(),
                "spring.datasource.hikari.maximum-pool-size", "2",
                "coordkit.locks.uri", "app:database",
                "coordkit.tcc.log", "app:database",
                "coordkit.participants.retention", "P1D"));

        DoctorRun.of(settings)
                .exits(ExitCode.FAILED)
                .has("problem", "pool", "[\"locks\"]", "maximum-pool-size")
                .has("warning", "pool", "tcc")
                .has("warning", "timeouts", "Without socketTimeout")
                .has("problem", "retention")
                .has("warning", "lock wait", "lock_timeout=3s")
                .has("warning", "coordkit_tcc_guard", "Reservations are open")
                .hides(ScratchDatabase.PASSWORD);

        settings.put("spring.datasource.url", database.url() + "&socketTimeout=60&options=-c%20lock_timeout=3s");
        settings.put("spring.datasource.hikari.maximum-pool-size", "7");
        settings.put("coordkit.participants.retention", "P8D");
        DoctorRun.of(settings)
                .exits(ExitCode.DONE)
                .has("ok", "pool")
                .has("ok", "lock wait")
                .has("ok", "retention");
    }

    /** The short limit may also end other questions on an overloaded machine. */
    @Test
    @Tag("soak")
    void lockedTable_isUnchecked_andTheOthersAreChecked(PostgreSqlServer server) throws SQLException {
        ScratchDatabase database = ScratchDatabase.on(server).withTables();
        try (Connection other = DriverManager.getConnection(database.adminUrl());
                Statement statement = other.createStatement()) {
            other.setAutoCommit(false);
            statement.execute("LOCK TABLE " + database.name() + ".coordkit_txn_coordinator");

            DoctorRun.of(Map.of("coordkit.tcc.log", database.url()), "--timeout=10s")
                    .exits(ExitCode.DONE)
                    .has("unchecked", "coordkit_txn_coordinator")
                    .has("ok", "coordkit_txn_log");
        }
    }

    @Test
    void mariaDb_badAndThenGood(@CoordkitServers(own = true) MariaDbServer server) throws SQLException {
        ScratchDatabase database = ScratchDatabase.on(server)
                .withTables()
                .run(
                        "SET GLOBAL innodb_flush_log_at_trx_commit = 2, read_only = 1, wait_timeout = 28800",
                        "CREATE TABLE @.notes (n INT) ENGINE = MyISAM");

        DoctorRun.of(allParts(database, database.url()))
                .exits(ExitCode.FAILED)
                .has("warning", "durability", "\"remedy\":\"Run SET GLOBAL innodb_flush_log_at_trx_commit = 1")
                .has("problem", "durability", "\"two-phase\"", "two-phase.databases.orders")
                .has("warning", "wait_timeout")
                .has("problem", "primary")
                .has("problem", "two-phase commit", "notes (MyISAM)");

        database.run(
                "SET GLOBAL innodb_flush_log_at_trx_commit = 0, read_only = 0, wait_timeout = 300",
                "DROP TABLE @.notes");
        DoctorRun.ofLocks(database.url()).exits(ExitCode.FAILED).has("problem", "durability", "server crashes");
        Map<String, String> accepted = allParts(database, database.url());
        accepted.put(CommitRisk.SETTING, "false");
        DoctorRun.of(accepted).exits(ExitCode.DONE).has("warning", "durability", "server crashes");

        database.run("SET GLOBAL innodb_flush_log_at_trx_commit = 1");
        DoctorRun.of(allParts(database, database.url()), "--strict")
                .exits(ExitCode.DONE)
                .has("ok", "max_allowed_packet");
        // The archive has only this driver.
        Map<String, String> withMariaDb = allParts(database, database.url().replace("jdbc:mysql:", "jdbc:mariadb:"));
        DoctorRun.of(withMariaDb, "--strict").exits(ExitCode.DONE);
        DoctorRun.of(allParts(database, database.url() + "&autoReconnect=true"))
                .exits(ExitCode.FAILED)
                .has("problem", "address", "two-phase.databases.orders")
                .has("warning", "address", "locks");
        DoctorRun.ofLocks(database.url().replace(ScratchDatabase.PASSWORD, "wr0ngSecret"))
                .exits(ExitCode.FAILED)
                .has("problem", "connection", "Correct user and password")
                .hides("wr0ngSecret");
    }

    @Test
    void h2_isNotCreated_andNeedsDurableCommits(@TempDir Path directory) throws SQLException {
        String url = "jdbc:h2:" + directory.resolve("shop");

        DoctorRun.ofLocks(url).exits(ExitCode.DONE).has("unchecked", "connection", "does not exist");
        assertThat(directory).isEmptyDirectory();

        DriverManager.getConnection(url).close();
        DoctorRun.ofLocks(url + ";INIT=CREATE TABLE coordkit_lock (n INT)")
                .exits(ExitCode.FAILED)
                .has("problem", "durability", "\"remedy\":\"add ;WRITE_DELAY=0")
                .has("warning", "coordkit_lock", "does not exist")
                .has("warning", "version", "tests and demos");
    }
}
