package io.coordkit.txn.twophase;

import static io.coordkit.testkit.internal.RawType.raw;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.coordkit.internal.sql.Statements;
import io.coordkit.testkit.server.Servers;
import io.coordkit.txn.Outcome;
import io.coordkit.txn.TwoPhase;
import io.coordkit.txn.TwoPhase.TwoPhaseBody;
import io.coordkit.txn.core.SqlTxnLog;
import io.coordkit.txn.spi.BranchReply;
import io.coordkit.txn.spi.TxnLog;
import io.coordkit.txn.twophase.FragileProcess.Point;
import io.coordkit.txn.twophase.FragileProcess.Victim;
import io.coordkit.txn.twophase.internal.database.OpenDatabase;
import java.lang.reflect.Proxy;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import javax.sql.XAConnection;
import javax.sql.XADataSource;
import org.h2.jdbcx.JdbcDataSource;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** On H2 in memory. */
@Tag("extended")
class H2TwoPhaseTest extends TwoPhaseContract {
    @Override
    XADataSource database() {
        return inMemory();
    }

    @Override
    boolean refusesWrites() {
        return false;
    }

    @Override
    String sleep(XADataSource database) throws SQLException {
        return sleepOn(database);
    }

    static String sleepOn(XADataSource database) throws SQLException {
        XAConnection physical = database.getXAConnection();
        try (Connection connection = physical.getConnection();
                Statement statement = connection.createStatement()) {
            statement.execute("CREATE ALIAS sleep FOR 'java.lang.Thread.sleep(long)'");
        } finally {
            physical.close();
        }
        return "CALL sleep(3000)";
    }

    static XADataSource inMemory() {
        JdbcDataSource source = new JdbcDataSource();
        // No counter: MistakesTest loads this class again and again.
        String name = "two_phase_" + UUID.randomUUID().toString().replace('-', '_');
        source.setURL(Servers.shared().h2().createDatabase(name) + ";LOCK_TIMEOUT=5000");
        return source;
    }

    @Test
    void questionsShareAConnection_unlessOneFails_andItEndsWithTheDatabase() throws Exception {
        XADataSource source = inMemory();
        long before = sessions(source);
        OpenDatabase database = OpenDatabase.open(XaDatabase.of("shop", source), "default");
        long first = database.ask(H2TwoPhaseTest::numberOf);
        assertThat(database.ask(H2TwoPhaseTest::numberOf)).isEqualTo(first);
        assertThatThrownBy(() -> database.ask(sql -> sql.update("no SQL"))).isInstanceOf(SQLException.class);
        assertThat(database.ask(H2TwoPhaseTest::numberOf)).isNotEqualTo(first);
        database.close();
        assertThat(sessions(source)).isEqualTo(before);
    }

    private static long sessions(XADataSource source) throws SQLException {
        XAConnection physical = source.getXAConnection();
        try (Statement statement = physical.getConnection().createStatement();
                var rows = statement.executeQuery("SELECT COUNT(*) FROM INFORMATION_SCHEMA.SESSIONS")) {
            rows.next();
            return rows.getLong(1);
        } finally {
            physical.close();
        }
    }

    @Test
    void aTransactionThatIsTooLargeForTheLog_isRolledBack_andGivesItsConnectionBack() throws Exception {
        JdbcDataSource logDatabase = new JdbcDataSource();
        logDatabase.setURL("jdbc:h2:mem:" + UUID.randomUUID() + ";DB_CLOSE_DELAY=-1;WRITE_DELAY=0");
        TxnLog log = SqlTxnLog.using(logDatabase);
        AtomicBoolean refused = new AtomicBoolean();
        TxnLog full = (TxnLog) Proxy.newProxyInstance(
                TxnLog.class.getClassLoader(),
                new Class<?>[] {TxnLog.class},
                (proxy, method, arguments) -> method.getName().equals("tooLarge") && refused.compareAndSet(false, true)
                        ? Optional.of("expected by the test")
                        : method.invoke(log, arguments));
        try (TwoPhase coordinator = TwoPhaseCoordinator.builder()
                .log(full)
                .database(XaDatabase.of("shop", inMemory()).withMaxConnections(1))
                .participant("remote", call -> CompletableFuture.completedStage(new BranchReply.Done()))
                .open()) {
            TwoPhaseBody<String> body = tx -> {
                try (Statement statement = tx.connection("shop").createStatement()) {
                    statement.executeUpdate("INSERT INTO coordkit_xa_resource VALUES ('written', 'x')");
                }
                return tx.enlist(raw("remote"), new byte[1]);
            };
            assertThatThrownBy(() -> coordinator
                            .begin("large")
                            .timeout(Duration.ofMinutes(1))
                            .run(body))
                    .isInstanceOf(IllegalArgumentException.class)
                    .hasMessageContaining("too large");
            assertThat(coordinator.begin("small").timeout(Duration.ofMinutes(1)).run(body))
                    .isInstanceOf(Outcome.Committed.class);
        }
    }

    @Test
    void aCommitWithoutAnAnswer_isNotUndoneByClosingItsConnection() throws Exception {
        for (boolean after : new boolean[] {false, true}) {
            XADataSource database = inMemory();
            FragileProcess process = new FragileProcess(new Point("XAResource.commit", after, Victim.MESSAGE), 1);
            JdbcDataSource logDatabase = new JdbcDataSource();
            logDatabase.setURL("jdbc:h2:mem:" + UUID.randomUUID() + ";DB_CLOSE_DELAY=-1;WRITE_DELAY=0");
            try (TwoPhase coordinator = TwoPhaseCoordinator.builder()
                    .log(SqlTxnLog.using(logDatabase))
                    .database(XaDatabase.of("shop", process.around(database, () -> {})))
                    .open()) {
                assertThat(coordinator
                                .begin("gid")
                                .timeout(Duration.ofMinutes(1))
                                .awaitPhase2(Duration.ofSeconds(20))
                                .run(tx -> {
                                    try (Statement statement =
                                            tx.connection("shop").createStatement()) {
                                        return statement.executeUpdate(
                                                "INSERT INTO coordkit_xa_resource VALUES ('written', 'x')");
                                    }
                                }))
                        .isInstanceOf(Outcome.Committed.class);
            }
            assertThat(process.hasFired()).isTrue();
            XAConnection physical = database.getXAConnection();
            try (Statement statement = physical.getConnection().createStatement();
                    var rows = statement.executeQuery("SELECT 1 FROM coordkit_xa_resource WHERE home = 'written'")) {
                assertThat(rows.next())
                        .as("the commit, lost %s", after ? "after" : "before")
                        .isTrue();
            } finally {
                physical.close();
            }
        }
    }

    private static long numberOf(Statements sql) throws SQLException {
        return TwoPhaseFixture.number(sql.connection());
    }
}
