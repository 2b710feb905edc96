package io.coordkit.txn.twophase;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.mysql.cj.jdbc.MysqlXADataSource;
import io.coordkit.ConfigurationException;
import io.coordkit.internal.sql.Statements;
import io.coordkit.testkit.server.MySqlServer;
import io.coordkit.testkit.server.Servers;
import io.coordkit.txn.Outcome;
import io.coordkit.txn.TwoPhase;
import io.coordkit.txn.TwoPhase.TwoPhaseBody;
import io.coordkit.txn.core.SqlTxnLog;
import io.coordkit.txn.twophase.internal.database.BranchXid;
import io.coordkit.txn.twophase.internal.database.OpenDatabase;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import javax.sql.XAConnection;
import javax.sql.XADataSource;
import javax.transaction.xa.XAResource;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** On two MySQL 9 servers, each test with databases of its own. */
@Tag("conformance")
class MySqlTwoPhaseTest extends TwoPhaseContract {
    @SuppressWarnings("NullAway.Init")
    private static List<MySqlServer> servers;

    private static int databases;

    @BeforeAll
    static void start() {
        servers = List.of(Servers.shared().mySql(), MySqlServer.start());
    }

    @AfterAll
    static void stop() {
        servers.get(1).close();
    }

    @Override
    XADataSource database() {
        int number = databases++;
        MysqlXADataSource source = new MysqlXADataSource();
        source.setUrl(servers.get(number % servers.size()).createDatabase("two_phase_" + number));
        return source;
    }

    @Override
    boolean refusesWrites() {
        return true;
    }

    @Override
    String sleep(XADataSource database) {
        return "SELECT BENCHMARK(100000000000, SHA2('SLEEP() would notice that the client is gone', 256))";
    }

    @Test
    void whatIsPrepared_isDetached_soThatAnotherEndsItAndItsConnectionGoesOn() throws Exception {
        XADataSource source = database();
        XAConnection first = source.getXAConnection();
        XAConnection second = source.getXAConnection();
        try (Connection connection = first.getConnection()) {
            execute(connection, "CREATE TABLE item (id INT PRIMARY KEY)");
            BranchXid one = prepare(first.getXAResource(), connection, 1);
            BranchXid two = prepare(first.getXAResource(), connection, 2);
            second.getXAResource().commit(one, false);
            second.getXAResource().rollback(two);
            try (Statement statement = connection.createStatement();
                    var rows = statement.executeQuery("SELECT GROUP_CONCAT(id) FROM item")) {
                rows.next();
                assertThat(rows.getString(1)).isEqualTo("1");
            }
        } finally {
            first.close();
            second.close();
        }
    }

    @Test
    void anAccountThatMayNotSeeWhatIsPrepared_isRefusedAtTheStart_untilItMay() throws SQLException {
        String url = servers.get(0).createDatabase("blind" + databases);
        MysqlXADataSource source = new MysqlXADataSource();
        source.setUrl(url.replaceFirst("user=[^&]*", "user=blind").replaceFirst("password=[^&]*", "password=blind")
                + "&allowPublicKeyRetrieval=true");
        XaDatabase shop = XaDatabase.of("shop", source);
        try (Connection root = DriverManager.getConnection(url)) {
            execute(root, "DROP USER IF EXISTS blind");
            execute(root, "CREATE USER blind IDENTIFIED BY 'blind'");
            execute(root, "GRANT ALL ON blind" + databases + ".* TO blind");
            assertThatThrownBy(() -> OpenDatabase.open(shop, "default"))
                    .isInstanceOf(ConfigurationException.class)
                    .hasMessageContainingAll("'shop'", "GRANT XA_RECOVER_ADMIN ON *.*");
            execute(root, "GRANT XA_RECOVER_ADMIN ON *.* TO blind");
            OpenDatabase.open(shop, "default").close();
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"INSERT", "DELETE"})
    void withoutAPrivilegeForTheMarkerRow_onlyTransactionsThatNeedItAbort(String privilege) throws Exception {
        String url = servers.get(0).createDatabase("marker" + databases);
        try (Connection root = DriverManager.getConnection(url)) {
            String onSchema = " ON " + root.getCatalog() + ".* ";
            execute(root, "CREATE USER IF NOT EXISTS clerk IDENTIFIED BY 'clerk'");
            execute(root, "GRANT ALL" + onSchema + "TO clerk");
            execute(root, "GRANT XA_RECOVER_ADMIN ON *.* TO clerk");
            XADataSource source =
                    XaSources.of(url.replaceFirst("user=root&password=[^&]*", "user=clerk&password=clerk"));
            TwoPhase coordinator = open(builder("first").database(XaDatabase.of("marker", source)));
            execute(root, "REVOKE " + privilege + onSchema + "FROM clerk");
            TwoPhaseBody<Boolean> read = tx -> tx.connection("marker").isValid(0);

            assertThat(coordinator.begin(gid).timeout(MAX_WAIT).run(read, (connection, value) -> {}))
                    .isInstanceOf(Outcome.Aborted.class)
                    .asString()
                    .contains("Grant SELECT, INSERT and DELETE on coordkit_xa_resource", "readOnly(...)");
            coordinator.begin(gid + "-alone").timeout(MAX_WAIT).run(read).orElseThrow();
            coordinator
                    .begin(gid + "-declared")
                    .timeout(MAX_WAIT)
                    .run(
                            tx -> {
                                tx.readOnly("marker");
                                return tx.connection("marker").isValid(0);
                            },
                            (connection, value) -> {})
                    .orElseThrow();

            assertThat(Statements.on(root).list(row -> row.getString(1), "SELECT home FROM coordkit_xa_resource"))
                    .noneMatch(home -> home.startsWith("lock "));
        }
    }

    @Test
    void aReaderOfAReadOnlySchema_commitsWithLocalWork() throws Exception {
        String url = servers.get(0).createDatabase("frozen" + databases);
        XaDatabase frozen = XaDatabase.of("frozen", XaSources.of(url));
        builder("first").database(frozen).open().close();
        try (Connection root = DriverManager.getConnection(url)) {
            execute(root, "ALTER DATABASE READ ONLY = 1");
            try {
                assertThatThrownBy(() -> SqlTxnLog.using((MysqlXADataSource) frozen.source()))
                        .isInstanceOf(ConfigurationException.class)
                        .hasMessageContaining("a database that accepts writes");
                open(builder("first").database(frozen))
                        .begin(gid)
                        .timeout(MAX_WAIT)
                        .run(tx -> tx.connection("frozen").isValid(0), (connection, value) -> {})
                        .orElseThrow();
            } finally {
                execute(root, "ALTER DATABASE READ ONLY = 0");
            }
        }
    }

    @Test
    void withoutKeepLocks_aReaderWithLocalWork_commitsWhileADumpLocksItsDatabase() throws Exception {
        TwoPhase coordinator = open(builder("first").keepLocks(false));

        try (Connection dump = DriverManager.getConnection(((MysqlXADataSource) stock.source()).getUrl())) {
            execute(dump, "LOCK TABLES item READ, coordkit_xa_resource READ");

            List<Integer> count = coordinator
                    .begin(gid)
                    .timeout(Duration.ofSeconds(20))
                    .run(
                            tx -> Statements.on(tx.connection("stock"))
                                    .list(row -> row.getInt(1), "SELECT COUNT(*) FROM item"),
                            (connection, value) -> {})
                    .orElseThrow();

            assertThat(count).containsExactly(0);
        }
    }

    private static BranchXid prepare(XAResource xa, Connection connection, int id) throws Exception {
        BranchXid xid = BranchXid.of("detached-" + id, "1", Instant.now(), 0, 1, "default", "nobody/1")
                .ownedBy("-");
        xa.start(xid, XAResource.TMNOFLAGS);
        execute(connection, "INSERT INTO item VALUES (" + id + ")");
        xa.end(xid, XAResource.TMSUCCESS);
        assertThat(xa.prepare(xid)).isEqualTo(XAResource.XA_OK);
        return xid;
    }
}
