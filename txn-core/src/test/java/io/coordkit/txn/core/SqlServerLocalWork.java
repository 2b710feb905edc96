package io.coordkit.txn.core;

import static org.assertj.core.api.Assertions.assertThat;

import com.mysql.cj.jdbc.MysqlDataSource;
import com.zaxxer.hikari.HikariConfig;
import com.zaxxer.hikari.HikariDataSource;
import io.coordkit.testkit.server.SqlServer;
import io.coordkit.txn.spi.Decision;
import io.coordkit.txn.spi.TransactionalLog;
import io.coordkit.txn.spi.TxnProposal;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicLong;
import javax.sql.DataSource;
import org.jdbi.v3.core.Handle;
import org.jdbi.v3.core.Jdbi;
import org.junit.jupiter.api.Test;

/** Local work together with a decision, on a server that a subclass provides. */
@SuppressWarnings("NullAway.Init") // startOn, before all tests
abstract class SqlServerLocalWork extends LocalWorkContract {
    private static MysqlDataSource dataSource;

    static void startOn(SqlServer server) {
        dataSource = new MysqlDataSource();
        dataSource.setUrl(server.createDatabase("local_work"));
    }

    @Override
    DataSource database() {
        return dataSource;
    }

    @Override
    List<String> committing() {
        return List.of(
                "CREATE TABLE IF NOT EXISTS scratch (id INT)",
                "TRUNCATE TABLE scratch",
                " /* why */ -- and\n truncate TABLE scratch",
                "/*!50000 TRUNCATE TABLE scratch */",
                "ALTER TABLE scratch COMMENT = 'x'",
                "CREATE INDEX ix ON scratch (id)",
                "DROP INDEX ix ON scratch",
                "RENAME TABLE scratch TO scratch2, scratch2 TO scratch",
                "LOCK TABLES orders READ, coordkit_txn_log READ",
                "ANALYZE TABLE scratch",
                "FLUSH STATUS",
                "START TRANSACTION",
                "BEGIN",
                "COMMIT",
                "SET @a = 1, autocommit = 1",
                "SET `autocommit` = 1",
                "SET@@session.autocommit=0+1",
                "DROP TABLE scratch");
    }

    @Override
    List<String> harmless() {
        return List.of(
                "CREATE TEMPORARY TABLE IF NOT EXISTS passing (id INT)",
                "DROP TEMPORARY TABLE IF EXISTS passing",
                "INSERT INTO orders VALUES (CONCAT('; TRUNCATE TABLE orders; \\'', UUID()), 1)",
                "# TRUNCATE\nSELECT 1",
                "SET @truncate = 1",
                "SET autocommit = 0",
                "SET @autocommit = 1",
                "SAVEPOINT a",
                "DO 1",
                "(SELECT 1)");
    }

    @Override
    void createProcedures(Jdbi database) {
        database.useHandle(handle -> {
            for (String name : List.of("commits", "counts")) {
                handle.execute("DROP PROCEDURE IF EXISTS " + name);
            }
            handle.execute("CREATE PROCEDURE commits() COMMIT");
            handle.execute("CREATE PROCEDURE counts() SELECT 1");
        });
    }

    @Override
    void kill(Connection connection) throws SQLException {
        try (Statement statement = connection.createStatement();
                ResultSet id = statement.executeQuery("SELECT CONNECTION_ID()")) {
            id.next();
            long victim = id.getLong(1);
            Jdbi.create(dataSource).useHandle(handle -> handle.execute("KILL CONNECTION " + victim));
        }
    }

    @Test
    void aPreparedStatementOfTheServer_canBeDropped() {
        log.decide(commit(gid), connection -> {
            ordering(gid).run(connection);
            execute(connection, "PREPARE one FROM 'SELECT 1'");
            execute(connection, "DROP PREPARE one");
            assertThat(orders(gid)).isZero();
        });
        assertThat(orders(gid)).isEqualTo(1);
    }

    /** A client whose machine has died sends nothing more, and would keep its locks for hours. */
    @Test
    void theServerWaitsForAWordOfItForAMinute_andForWhoHasTheConnectionNext_asLongAsBefore() {
        HikariConfig one = new HikariConfig();
        one.setDataSource(dataSource);
        one.setMaximumPoolSize(1);
        try (HikariDataSource pool = new HikariDataSource(one)) {
            Jdbi next = Jdbi.create(pool);
            long before = next.withHandle(SqlServerLocalWork::lockTimeout);
            AtomicLong during = new AtomicLong();
            TransactionalLog log = SqlTxnLog.using(pool);
            String gid = "silent-" + UUID.randomUUID();
            log.decide(
                    new TxnProposal(gid, Decision.COMMIT, log.now().plusSeconds(600), "somebody/1", List.of()),
                    connection -> during.set(lockTimeout(Jdbi.create(connection).open())));
            assertThat(during).hasValue(60);
            assertThat(next.withHandle(SqlServerLocalWork::lockTimeout))
                    .isEqualTo(before)
                    .isGreaterThan(60);
        }
    }

    private static long lockTimeout(Handle handle) {
        return handle.createQuery("SELECT @@SESSION.wait_timeout")
                .mapTo(Long.class)
                .one();
    }
}
