package io.coordkit.txn.twophase;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.mysql.cj.jdbc.MysqlXADataSource;
import io.coordkit.ConfigurationException;
import io.coordkit.testkit.TestSize;
import io.coordkit.testkit.server.MariaDbServer;
import io.coordkit.testkit.server.Servers;
import io.coordkit.testkit.server.TcpProxy;
import io.coordkit.txn.Outcome;
import io.coordkit.txn.TwoPhase;
import io.coordkit.txn.TxnException;
import io.coordkit.txn.core.SqlTxnLog;
import io.coordkit.txn.core.internal.StoredLogId;
import io.coordkit.txn.spi.BranchReply;
import io.coordkit.txn.spi.Decision;
import io.coordkit.txn.spi.TxnBranch;
import io.coordkit.txn.spi.TxnLog;
import io.coordkit.txn.spi.TxnProposal;
import io.coordkit.txn.twophase.internal.database.BranchXid;
import io.coordkit.txn.twophase.internal.database.OpenDatabase;
import io.coordkit.txn.twophase.internal.database.XaBranch;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.sql.Connection;
import java.sql.DatabaseMetaData;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Locale;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicBoolean;
import javax.sql.XAConnection;
import javax.sql.XADataSource;
import javax.transaction.xa.XAException;
import javax.transaction.xa.XAResource;
import javax.transaction.xa.Xid;
import org.h2.jdbcx.JdbcDataSource;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** On two MariaDB servers, each test with databases of its own. */
class MariaDbTwoPhaseTest extends TwoPhaseContract {
    /** The prefix of the gids that a dead coordinator has left. */
    private static final String LEFT = "left-";

    private static final int IN_DOUBT = TestSize.of(200, 1_000);

    private static final List<MariaDbServer> SERVERS = List.of(Servers.shared().mariaDb(), MariaDbServer.start());

    private static int databases;

    @AfterAll
    static void stop() {
        SERVERS.get(1).close();
    }

    @Override
    boolean preparesAfterParticipants() {
        return true;
    }

    @Override
    XADataSource database() {
        int number = databases++;
        MysqlXADataSource source = new MysqlXADataSource();
        source.setUrl(SERVERS.get(number % SERVERS.size()).createDatabase("two_phase_" + number));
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

    private static void refused(String url, String... named) {
        MysqlXADataSource source = new MysqlXADataSource();
        source.setUrl(url);
        refused(source, named);
    }

    private static void refused(XADataSource source, String... named) {
        assertThatThrownBy(() -> OpenDatabase.open(XaDatabase.of("shop", source), "default"))
                .isInstanceOf(ConfigurationException.class)
                .hasMessageContainingAll(named);
    }

    private static void execute(String url, String... statements) throws SQLException {
        try (Connection connection = DriverManager.getConnection(url);
                Statement statement = connection.createStatement()) {
            for (String each : statements) {
                statement.execute(each);
            }
        }
    }

    @Test
    void aUrlWithoutADatabase_isRefused() {
        String url = SERVERS.get(0).createDatabase("unnamed");
        refused(url.replace("/unnamed", "/"), "'shop'", "no schema", "Add the database to the URL");
    }

    @Test
    void anEngineWithoutXa_isSaidAtTheStart() throws SQLException {
        String url = SERVERS.get(0).createDatabase("no_xa");
        execute(url, "CREATE TABLE old (id INT) ENGINE=MyISAM");
        refused(url, "'shop'", "old (MyISAM)", "ENGINE=InnoDB");
        refused(
                SERVERS.get(0).createDatabase("no_xa_to_come") + "&sessionVariables=default_storage_engine=MyISAM",
                "MyISAM",
                "default_storage_engine");
    }

    @Test
    void aMissingPrivilege_isSaidAtTheStart() throws SQLException {
        String url = SERVERS.get(0).createDatabase("poor");
        execute(url, "CREATE USER poor IDENTIFIED BY 'poor'", "GRANT SELECT ON poor.* TO poor");
        String asPoor = url.replaceFirst("user=[^&]*", "user=poor") + "&password=poor";
        refused(asPoor, "'shop'", "CREATE command denied", "GRANT");
        refused(asPoor.replace("password=poor", "password=wrong"), "'shop'", "Access denied");
    }

    @Test
    void aWrongIsolationLevel_isSaidAtTheStart() {
        String url = SERVERS.get(0).createDatabase("dirty");
        refused(url + "&sessionVariables=tx_isolation='READ-UNCOMMITTED'", "READ UNCOMMITTED", "READ COMMITTED");
    }

    /** In the middle of a transaction, writes on the new connection would be committed at once. */
    @Test
    void aDriverThatReplacesLostConnections_isRefusedAtTheStart() throws SQLException {
        String url = SERVERS.get(0).createDatabase("replaced");
        refused(url + "&autoReconnect=true", "'shop'", "autoReconnect=true", "Remove");
        MysqlXADataSource source = source(url);
        source.setAutoReconnect(true);
        refused(source, "autoReconnect=true");
        String address = SERVERS.get(0).address();
        refused(url.replace(address, address + "," + address.replace("127.0.0.1", "localhost")), "several hosts");
        refused(url.replace("mysql://", "mysql:loadbalance://"), "load balancer", "jdbc:mysql://");
        refused(url.replace("mysql://", "mysql:replication://"), "load balancer");
        refused(saying(source(url), "jdbc:mariadb:sequential://" + address + "/replaced"), "load balancer");
        OpenDatabase.open(
                        XaDatabase.of("shop", saying(source(url), "jdbc:mariadb://" + address + "/replaced")),
                        "default")
                .close();
    }

    private static MysqlXADataSource source(String url) {
        MysqlXADataSource source = new MysqlXADataSource();
        source.setUrl(url);
        return source;
    }

    /** The same database, but with the URL of MariaDB's own driver. */
    private static XADataSource saying(XADataSource source, String url) {
        return around(XADataSource.class, (method, arguments) -> {
            XAConnection physical = (XAConnection) method.invoke(source, arguments);
            return around(XAConnection.class, (asked, with) -> {
                Object answer = asked.invoke(physical, with);
                return answer instanceof Connection connection ? saying(connection, url) : answer;
            });
        });
    }

    private static Connection saying(Connection connection, String url) {
        return around(Connection.class, (method, arguments) -> {
            Object answer = method.invoke(connection, arguments);
            return answer instanceof DatabaseMetaData data
                    ? around(
                            DatabaseMetaData.class,
                            (asked, with) -> asked.getName().equals("getURL") ? url : asked.invoke(data, with))
                    : answer;
        });
    }

    @Test
    void whatIsNotPrepared_whenItsLinkIsCut_keepsItsLocksNotUntilItsServerNotices() throws Exception {
        MariaDbServer server = SERVERS.get(0);
        String url = server.createDatabase("half_open");
        execute(url, "CREATE TABLE item (id INT PRIMARY KEY)");
        try (TcpProxy link = TcpProxy.to(server.port())) {
            MysqlXADataSource direct = new MysqlXADataSource();
            direct.setUrl(url);
            MysqlXADataSource linked = new MysqlXADataSource();
            linked.setUrl(url.replace("//" + server.address(), "//" + link.address()));
            AtomicBoolean isCut = new AtomicBoolean();
            XADataSource source = (XADataSource) Proxy.newProxyInstance(
                    XADataSource.class.getClassLoader(),
                    new Class<?>[] {XADataSource.class},
                    (proxy, method, arguments) -> method.invoke(isCut.get() ? direct : linked, arguments));
            OpenDatabase database = OpenDatabase.open(
                    XaDatabase.of("shop", source).withAnswerTimeout(Duration.ofSeconds(3)), "default");
            XaBranch branch = database.begin(
                    connection -> BranchXid.of("gid", "1", Instant.now(), connection, 1, "default", "first/1"), false);
            try (Statement statement = branch.lent().createStatement()) {
                statement.execute("INSERT INTO item VALUES (1)");
            }
            branch.end();
            link.cut();
            isCut.set(true);
            assertThatThrownBy(() -> database.prepare(branch.xid())).isInstanceOf(TxnException.class);
            execute(url + "&sessionVariables=innodb_lock_wait_timeout=20", "INSERT INTO item VALUES (1)");
            database.close();
        }
    }

    @Test
    void aCommitThatMayHaveBeenARollback_isNotTakenForDone_whenItIsRepeated() throws Exception {
        String url = SERVERS.get(0).createDatabase("unsure");
        execute(url, "CREATE TABLE item (id INT PRIMARY KEY)");
        MysqlXADataSource sound = new MysqlXADataSource();
        sound.setUrl(url);
        OpenDatabase dead = OpenDatabase.open(XaDatabase.of("shop", sound), "default");
        XaBranch branch = dead.begin(
                connection -> BranchXid.of("gid", "1", Instant.now(), connection, 1, "default", "first/1"), false);
        try (Statement statement = branch.lent().createStatement()) {
            statement.execute("INSERT INTO item VALUES (1)");
        }
        branch.end();
        branch.prepare();
        dead.close();
        OpenDatabase database = OpenDatabase.open(XaDatabase.of("shop", rollingBackWhatIsCommitted(sound)), "default");
        try {
            assertThatThrownBy(() -> database.end(branch.xid(), true)).isInstanceOf(TxnException.class);
            assertThat(database.end(branch.xid(), true))
                    .isInstanceOfSatisfying(
                            BranchReply.Refused.class,
                            refused -> assertThat(refused.code()).isEqualTo(BranchReply.Code.HEURISTIC));
        } finally {
            database.close();
        }
    }

    /** The server lists the branches of both. If the log is in the database, it is copied, too. */
    @Test
    void aCopyOfADatabase_onItsServer_leavesTheBranchesOfTheOriginalAlone() throws Exception {
        MysqlXADataSource original = new MysqlXADataSource();
        original.setUrl(SERVERS.get(1).createDatabase("original"));
        MysqlXADataSource copy = new MysqlXADataSource();
        copy.setUrl(SERVERS.get(1).createDatabase("its_copy"));
        OpenDatabase first = OpenDatabase.open(XaDatabase.of("shop", original), "one log");
        execute(
                copy.getUrl(),
                "CREATE TABLE coordkit_xa_resource LIKE original.coordkit_xa_resource",
                "INSERT INTO coordkit_xa_resource SELECT * FROM original.coordkit_xa_resource");
        OpenDatabase second = OpenDatabase.open(XaDatabase.of("copied-shop", copy), "one log");
        XaBranch branch = first.begin(
                connection -> BranchXid.of("copied", "1", Instant.now(), connection, 1, "default", "first/1"), false);
        assertThat(first.isOurs(branch.xid())).isTrue();
        assertThat(second.isOurs(branch.xid())).isFalse();
        first.forget(branch);
        first.close();
        second.close();
    }

    /** MySQL may do this, and answers XAER_RMERR then. */
    private static XADataSource rollingBackWhatIsCommitted(XADataSource source) {
        return around(XADataSource.class, (method, arguments) -> {
            XAConnection connection = (XAConnection) method.invoke(source, arguments);
            return around(XAConnection.class, (asked, with) -> {
                Object answer = asked.invoke(connection, with);
                return answer instanceof XAResource resource ? rollingBackWhatIsCommitted(resource) : answer;
            });
        });
    }

    private static XAResource rollingBackWhatIsCommitted(XAResource resource) {
        return around(XAResource.class, (method, arguments) -> {
            if (method.getName().equals("commit")) {
                resource.rollback((Xid) arguments[0]);
                throw new XAException(XAException.XAER_RMERR);
            }
            return method.invoke(resource, arguments);
        });
    }

    /** The result of a reflective call. */
    @FunctionalInterface
    private interface Call {
        @Nullable
        Object of(Method method, Object... arguments) throws Throwable;
    }

    private static <T> T around(Class<T> type, Call call) {
        return type.cast(Proxy.newProxyInstance(
                type.getClassLoader(), new Class<?>[] {type}, (proxy, method, arguments) -> {
                    try {
                        return call.of(method, arguments);
                    } catch (InvocationTargetException e) {
                        throw e.getCause() == null ? e : e.getCause();
                    }
                }));
    }

    @Test
    @Timeout(300)
    void manyInDoubt_areEndedWhileNewOnesRun() throws Exception {
        MariaDbServer server = SERVERS.get(1);
        String url = server.createDatabase("in_doubt");
        try (Connection connection = DriverManager.getConnection(url);
                Statement statement = connection.createStatement()) {
            statement.execute("CREATE TABLE item (id VARCHAR(64) PRIMARY KEY)");
        }
        MysqlXADataSource source = new MysqlXADataSource();
        source.setUrl(url);
        XaDatabase shop = XaDatabase.of("shop", source).withMaxConnections(100);
        JdbcDataSource logDatabase = new JdbcDataSource();
        logDatabase.setURL("jdbc:h2:mem:" + UUID.randomUUID() + ";DB_CLOSE_DELAY=-1;WRITE_DELAY=0");
        TxnLog log = SqlTxnLog.using(logDatabase);
        for (int from = 0; from < IN_DOUBT; from += 100) {
            leavePrepared(shop, log, from);
        }
        assertThat(prepared(server)).isEqualTo(IN_DOUBT);
        long began = System.nanoTime();
        int fresh = 0;
        try (TwoPhase coordinator = TwoPhaseCoordinator.builder()
                .log(log)
                .name("finder")
                .scanEvery(Duration.ofMillis(100))
                .database(shop)
                .open()) {
            while (coordinator.unfinished(IN_DOUBT).stream()
                            .anyMatch(status -> status.gid().startsWith(LEFT))
                    || prepared(server) > 0) {
                int number = fresh++;
                assertThat(coordinator
                                .begin("fresh-" + number)
                                .timeout(Duration.ofMinutes(1))
                                .run(tx -> {
                                    try (Statement statement =
                                            tx.connection("shop").createStatement()) {
                                        return statement.executeUpdate(
                                                "INSERT INTO item VALUES ('fresh-" + number + "')");
                                    }
                                }))
                        .isInstanceOf(Outcome.Committed.class);
            }
        }
        assertThat(fresh).as("new transactions that committed meanwhile").isPositive();
        double seconds = (System.nanoTime() - began) / 1e9;
        System.out.printf(
                Locale.ROOT,
                "%d branches in doubt were ended within %.1f s, %.0f a second, while %d new transactions committed%n",
                IN_DOUBT,
                seconds,
                IN_DOUBT / seconds,
                fresh);
        try (Connection connection = DriverManager.getConnection(url);
                Statement statement = connection.createStatement();
                var rows = statement.executeQuery("SELECT COUNT(*) FROM item WHERE id LIKE '" + LEFT + "%'")) {
            rows.next();
            assertThat(rows.getInt(1)).isEqualTo(IN_DOUBT / 2);
        }
    }

    /** A hundred branches, every second one with a commit in the log. */
    private static void leavePrepared(XaDatabase database, TxnLog log, int from) throws Exception {
        Instant deadline = log.now().plusSeconds(3600);
        OpenDatabase dead = OpenDatabase.open(database, StoredLogId.of(log, "dead/1"));
        for (int number = from; number < from + 100; number++) {
            String gid = LEFT + number;
            XaBranch branch = dead.begin(
                    connection -> BranchXid.of(gid, "1", deadline, connection, 1, "default", "dead/1"), false);
            try (Statement statement = branch.lent().createStatement()) {
                statement.execute("INSERT INTO item VALUES ('" + gid + "')");
            }
            branch.end();
            branch.prepare();
            if (number % 2 == 0) {
                TxnBranch known = new TxnBranch(
                        branch.xid().branch(), database.name(), branch.xid().payload());
                log.decide(new TxnProposal(gid, Decision.COMMIT, deadline, "dead/1", List.of(known)));
            }
        }
        dead.close();
    }

    private static int prepared(MariaDbServer server) throws SQLException {
        try (Connection connection = DriverManager.getConnection(server.jdbcUrl(""));
                Statement statement = connection.createStatement();
                var rows = statement.executeQuery("XA RECOVER")) {
            int count = 0;
            while (rows.next()) {
                count += rows.getString("data").startsWith(LEFT) ? 1 : 0;
            }
            return count;
        }
    }
}
