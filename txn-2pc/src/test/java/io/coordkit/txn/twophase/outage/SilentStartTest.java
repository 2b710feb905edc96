package io.coordkit.txn.twophase.outage;

import static io.coordkit.testkit.Patiently.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.mysql.cj.jdbc.MysqlXADataSource;
import io.coordkit.testkit.server.MariaDbServer;
import io.coordkit.txn.Outcome;
import io.coordkit.txn.TwoPhase;
import io.coordkit.txn.TxnException;
import io.coordkit.txn.core.SqlTxnLog;
import io.coordkit.txn.core.internal.StoredLogId;
import io.coordkit.txn.spi.TxnLog;
import io.coordkit.txn.twophase.TwoPhaseCoordinator;
import io.coordkit.txn.twophase.XaDatabase;
import io.coordkit.txn.twophase.internal.database.BranchXid;
import io.coordkit.txn.twophase.internal.database.OpenDatabase;
import io.coordkit.txn.twophase.internal.database.XaBranch;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.time.Instant;
import java.util.UUID;
import java.util.concurrent.locks.LockSupport;
import org.h2.jdbcx.JdbcDataSource;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * A server hangs, and its data source would wait without limit. The coordinator still starts, transactions on the other
 * database work, and the branches in doubt are ended when the server answers again.
 */
@Timeout(180)
class SilentStartTest {
    private static final Duration ANSWER = Duration.ofSeconds(2);
    private static final Duration MAX_WAIT = Duration.ofSeconds(60);

    private final TxnLog log = SqlTxnLog.using(embedded());
    private final JdbcDataSource notes = embedded();
    private MariaDbServer server;
    private String url;

    @BeforeEach
    void start() throws SQLException {
        server = MariaDbServer.start();
        url = server.createDatabase("shop");
        execute("CREATE TABLE item (id VARCHAR(64) PRIMARY KEY)");
        try (Connection connection = notes.getConnection();
                Statement statement = connection.createStatement()) {
            statement.execute("CREATE TABLE note (id VARCHAR(64) PRIMARY KEY)");
        }
    }

    @AfterEach
    void stop() {
        server.close();
    }

    private void execute(String sql) throws SQLException {
        try (Connection connection = DriverManager.getConnection(url);
                Statement statement = connection.createStatement()) {
            statement.execute(sql);
        }
    }

    private static JdbcDataSource embedded() {
        JdbcDataSource source = new JdbcDataSource();
        source.setURL("jdbc:h2:mem:" + UUID.randomUUID() + ";DB_CLOSE_DELAY=-1;WRITE_DELAY=0");
        return source;
    }

    private XaDatabase shop() {
        MysqlXADataSource source = new MysqlXADataSource();
        source.setUrl("jdbc:mysql://" + server.address() + "/shop?user=root&sslMode=DISABLED");
        return XaDatabase.of("shop", source);
    }

    private TwoPhase coordinator() {
        return TwoPhaseCoordinator.builder()
                .log(log)
                .name("only")
                .lease(MAX_WAIT)
                .scanEvery(Duration.ofMillis(100))
                .database(shop().withAnswerTimeout(ANSWER))
                .database(XaDatabase.of("embedded", notes))
                .open();
    }

    /** As a coordinator that has died. */
    private void leavePrepared(String gid) throws Exception {
        OpenDatabase database = OpenDatabase.open(shop(), StoredLogId.of(log, "test/1"));
        Instant over = Instant.now().minusSeconds(60);
        XaBranch branch =
                database.begin(connection -> BranchXid.of(gid, "1", over, connection, 1, "default", "dead/1"), false);
        try (Statement statement = branch.lent().createStatement()) {
            statement.execute("INSERT INTO item VALUES ('" + gid + "')");
        }
        branch.end();
        branch.prepare();
        database.close();
    }

    private int prepared() {
        try (Connection connection = DriverManager.getConnection(url);
                Statement statement = connection.createStatement();
                var rows = statement.executeQuery("XA RECOVER")) {
            int count = 0;
            while (rows.next()) {
                count++;
            }
            return count;
        } catch (SQLException e) {
            return -1;
        }
    }

    private static Outcome<Integer> write(TwoPhase coordinator, String database, String table, String gid)
            throws InterruptedException {
        return coordinator.begin(gid).timeout(MAX_WAIT).run(tx -> {
            try (Statement statement = tx.connection(database).createStatement()) {
                return statement.executeUpdate("INSERT INTO " + table + " VALUES ('" + gid + "')");
            }
        });
    }

    @Test
    void aServerThatHangsAtTheStart() throws Exception {
        leavePrepared("left");
        server.pause();
        try (TwoPhase coordinator = coordinator()) {
            assertThat(write(coordinator, "embedded", "note", "other")).isInstanceOf(Outcome.Committed.class);
            assertThatThrownBy(() -> write(coordinator, "shop", "item", "refused"))
                    .isInstanceOf(TxnException.class)
                    .hasMessageContaining("'shop'");
            server.resume();
            await("what was left is ended", () -> prepared() == 0);
            assertThat(write(coordinator, "shop", "item", "later")).isInstanceOf(Outcome.Committed.class);
        }
    }

    @Test
    void aServerThatHangsDuringALook() throws Exception {
        try (TwoPhase coordinator = coordinator()) {
            server.pause();
            LockSupport.parkNanos(ANSWER.multipliedBy(2).toNanos()); // several scans begin
            assertThat(write(coordinator, "embedded", "note", "other")).isInstanceOf(Outcome.Committed.class);
            server.resume();
            leavePrepared("left");
            await("what was left is ended", () -> prepared() == 0);
        }
    }
}
