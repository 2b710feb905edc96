package io.coordkit.jdbc.internal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.alibaba.druid.pool.DruidDataSource;
import com.zaxxer.hikari.HikariDataSource;
import io.coordkit.internal.framework.ApplicationFramework;
import io.coordkit.internal.sql.RowUpdate;
import io.coordkit.internal.sql.Statements;
import io.coordkit.jdbc.internal.TestDatabase.Kind;
import io.coordkit.jdbc.internal.runner.CommitBlocker;
import io.coordkit.jdbc.internal.runner.UserCodeRunner;
import io.coordkit.testkit.Patiently;
import io.coordkit.testkit.server.PostgreSqlServer;
import io.coordkit.testkit.server.Servers;
import io.coordkit.testkit.server.TcpProxy;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.SQLTimeoutException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.FutureTask;
import javax.sql.DataSource;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Each step here adds a row to the table. Its last write raises the epoch in row 1, like the progress of a saga. */
@Timeout(120)
@Tag("extended")
class LastWriteTest {
    private static final Duration MAX_WAIT = Duration.ofSeconds(30);
    private static final String EPOCH = "SELECT n FROM t WHERE id = 1";
    private static final String EFFECTS = "SELECT COUNT(*) FROM t WHERE id > 1";
    private static final String WAITING =
            "SELECT COUNT(*) FROM pg_stat_activity WHERE datname = current_database() AND wait_event_type = 'Lock'";

    private final List<String> actions = new CopyOnWriteArrayList<>();
    private int lastId = 1;

    private static final class Overtaken extends RuntimeException {
        private static final long serialVersionUID = 1;
    }

    private static UserCodeRunner runner(DataSource source) {
        SqlClient client = new SqlClient(source, "The database");
        client.start(Optional.empty(), (session, tables) -> tables.find(session, "t"));
        return new UserCodeRunner(client, new ApplicationFramework() {});
    }

    private boolean step(UserCodeRunner runner, int epoch) throws SQLException {
        return step(runner, epoch, () -> {});
    }

    private boolean step(UserCodeRunner runner, int epoch, CommitBlocker.Check last) throws SQLException {
        actions.clear();
        return runner.run("step", local -> {
            local.afterCommit(() -> actions.add("committed"));
            local.afterRollback(() -> actions.add("rolled back"));
            local.lend(lent -> Statements.on(lent).update("INSERT INTO t VALUES (?, 0)", ++lastId));
            local.writeLast(
                    new RowUpdate("UPDATE t SET n = n + 1 WHERE id = 1 AND n = ?", List.of(epoch)), Overtaken::new);
            local.last(last);
            return true;
        });
    }

    /** Runs often enough that PostgreSQL's driver prepares the statements on the server. */
    private void commitsOnlyCurrentSteps(TestDatabase database, DataSource source) throws SQLException {
        UserCodeRunner runner = runner(source);
        for (int epoch = 0; epoch < 7; epoch++) {
            assertThatThrownBy(() -> step(runner, -1)).isInstanceOf(Overtaken.class);
            assertThat(actions).containsExactly("rolled back");
            step(runner, epoch);
            assertThat(actions).containsExactly("committed");
        }
        assertThat(database.number(EPOCH)).isEqualTo(7);
        assertThat(database.number(EFFECTS)).isEqualTo(7);
    }

    private static HikariDataSource pool(String url) {
        return new TestDatabase(url).hikari(1);
    }

    @ParameterizedTest
    @EnumSource
    void overtakenStep_isRolledBack(Kind kind) throws SQLException {
        TestDatabase database = TestDatabase.of(kind);
        try (HikariDataSource pool = database.hikari(1)) {
            commitsOnlyCurrentSteps(database, pool);
        }
    }

    /** With autosave, the transaction is still alive after a failure. */
    @ParameterizedTest
    @ValueSource(
            strings = {
                "autosave=always",
                "autosave=always&cleanupSavepoints=true",
                "autosave=conservative",
                "preferQueryMode=simple",
                "preferQueryMode=simple&autosave=always",
                "defaultRowFetchSize=1",
                "logServerErrorDetail=false"
            })
    void overtakenStep_isRolledBack_withSettingsOfTheDriver(String settings) throws SQLException {
        TestDatabase database = TestDatabase.of(Kind.POSTGRESQL);
        try (HikariDataSource pool = pool(database.url() + "&" + settings)) {
            commitsOnlyCurrentSteps(database, pool);
        }
    }

    @Test
    void overtakenStep_isRolledBack_behindPgBouncer() throws SQLException {
        TestDatabase database = TestDatabase.of(Kind.POSTGRESQL);
        try (HikariDataSource pool = pool(Servers.shared().pgBouncer().inFrontOf(database.url()))) {
            commitsOnlyCurrentSteps(database, pool);
        }
    }

    /** This filter rejects a text with two statements. */
    @Test
    void poolWithFilter_getsTheWriteAndTheCommitApart() throws SQLException {
        TestDatabase database = TestDatabase.of(Kind.POSTGRESQL);
        try (DruidDataSource pool = database.druid(1)) {
            pool.setFilters("wall");
            UserCodeRunner runner =
                    new UserCodeRunner(new SqlClient(pool, "The database"), new ApplicationFramework() {});
            step(runner, 0);
        }
        assertThat(database.number(EFFECTS)).isEqualTo(1);
    }

    @Test
    void lastSteps_runBeforeTheWrite_andCanPreventTheCommit() throws SQLException {
        TestDatabase database = TestDatabase.of(Kind.POSTGRESQL);
        try (HikariDataSource pool = database.hikari(1)) {
            UserCodeRunner runner = runner(pool);

            assertThatThrownBy(() -> step(runner, 0, () -> {
                        database.execute("SELECT 1 FROM t WHERE id = 1 FOR UPDATE NOWAIT");
                        throw new SQLException("the lock is lost");
                    }))
                    .hasMessage("the lock is lost");

            assertThat(actions).containsExactly("rolled back");
            assertThat(database.number(EPOCH) + database.number(EFFECTS)).isZero();
        }
    }

    /** The first state is the one with which an overtaken step fails. */
    @ParameterizedTest
    @CsvSource({"22P02, never", "22P02, always", "26000, always"})
    void deferredTrigger_isNotTakenForAnOvertakenStep(String state, String autosave) throws SQLException {
        TestDatabase database = TestDatabase.of(Kind.POSTGRESQL);
        database.execute("CREATE FUNCTION refuse() RETURNS trigger LANGUAGE plpgsql"
                + " AS 'BEGIN RAISE ''sold out'' USING ERRCODE = ''" + state + "''; END'");
        database.execute("CREATE CONSTRAINT TRIGGER late AFTER INSERT ON t INITIALLY DEFERRED"
                + " FOR EACH ROW EXECUTE FUNCTION refuse()");
        try (HikariDataSource pool = pool(database.url() + "&autosave=" + autosave)) {
            assertThatThrownBy(() -> step(runner(pool), 0))
                    .isInstanceOf(SQLException.class)
                    .hasMessageContaining("sold out");

            assertThat(actions).containsExactly("rolled back");
            assertThat(database.number(EPOCH) + database.number(EFFECTS)).isZero();
        }
    }

    @Test
    void slowCommit_outlastsTheDefaultTimeoutOfQueries() throws SQLException {
        TestDatabase database = TestDatabase.of(Kind.POSTGRESQL);
        database.execute("CREATE FUNCTION slow() RETURNS trigger LANGUAGE plpgsql"
                + " AS 'BEGIN PERFORM pg_sleep(4); RETURN NULL; END'");
        database.execute("CREATE CONSTRAINT TRIGGER late AFTER INSERT ON t INITIALLY DEFERRED"
                + " FOR EACH ROW EXECUTE FUNCTION slow()");
        try (HikariDataSource pool = pool(database.url() + "&queryTimeout=3")) {
            step(runner(pool), 0);
        }
        assertThat(database.number(EFFECTS)).isEqualTo(1);
    }

    /** The step can only commit here if its commit has not waited for the answer to the write. */
    @Test
    void lostAnswer_leavesTheResultUnknown() throws Exception {
        TestDatabase database = TestDatabase.of(Kind.POSTGRESQL);
        PostgreSqlServer server = Servers.shared().postgreSql();
        TcpProxy proxy = TcpProxy.to(server.port());
        try (HikariDataSource pool = pool(database.url().replace(server.address(), proxy.address()))) {
            UserCodeRunner runner = runner(pool);
            FutureTask<Boolean> call = new FutureTask<>(() -> step(runner, 0, proxy::dropReplies));
            new Thread(call).start();

            Patiently.await("the commit", MAX_WAIT, () -> database.number(EFFECTS) == 1);
            proxy.close();

            assertThatThrownBy(call::get).hasCauseInstanceOf(SQLException.class);
            assertThat(actions).isEmpty();
        } finally {
            proxy.close();
        }
    }

    @Test
    void writeThatWaitsForItsRow_isEndedOnTheServer_andNeverCommits() throws SQLException {
        TestDatabase database = TestDatabase.of(Kind.POSTGRESQL);
        try (HikariDataSource pool = pool(database.url() + "&socketTimeout=3");
                Connection operator = database.connect()) {
            UserCodeRunner runner = runner(pool);
            operator.setAutoCommit(false);
            Statements.on(operator).execute("SELECT 1 FROM t FOR UPDATE");

            assertThatThrownBy(() -> step(runner, 0))
                    .isInstanceOf(SQLTimeoutException.class)
                    .hasMessageContaining("unknown result");

            Patiently.await("the end of the write", MAX_WAIT, () -> database.number(WAITING) == 0);
            operator.rollback();
            step(runner, 0);
            assertThat(database.number(EFFECTS)).isEqualTo(1);
        }
    }

    /** The server reports success, although a failover would undo the step. */
    @Test
    void cancelledWaitForAStandby_leavesTheResultUnknown() throws Exception {
        try (PostgreSqlServer server =
                PostgreSqlServer.start("--synchronous_standby_names=missing", "--synchronous_commit=local")) {
            TestDatabase database = TestDatabase.at(server.createDatabase("standby"));
            try (HikariDataSource pool = pool(database.url() + "&options=-c%20synchronous_commit=on")) {
                UserCodeRunner runner = runner(pool);
                FutureTask<Boolean> call = new FutureTask<>(() -> step(runner, 0));
                new Thread(call).start();

                Patiently.await(
                        "the wait for the standby",
                        MAX_WAIT,
                        () -> database.number("SELECT COUNT(pg_cancel_backend(pid)) FROM pg_stat_activity"
                                        + " WHERE wait_event = 'SyncRep'")
                                > 0);

                assertThatThrownBy(call::get).hasMessageContaining("standby");
                assertThat(actions).isEmpty();
            }
        }
    }
}
