package io.coordkit.txn.core;

import static org.assertj.core.api.Assertions.assertThat;

import com.mysql.cj.jdbc.MysqlDataSource;
import io.coordkit.testkit.Crowd;
import io.coordkit.testkit.server.Servers;
import io.coordkit.txn.core.internal.LogRules;
import io.coordkit.txn.core.internal.sql.LeaseTable;
import io.coordkit.txn.core.internal.sql.LogTable;
import io.coordkit.txn.spi.TxnFacts;
import io.coordkit.txn.spi.TxnLog;
import java.sql.Connection;
import java.sql.Statement;
import java.util.Collections;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.Callable;
import javax.sql.DataSource;
import org.junit.jupiter.api.Test;

class MariaDbMixedReleasesTest extends MixedReleasesContract {
    @Override
    MysqlDataSource database() {
        MysqlDataSource database = new MysqlDataSource();
        String name = "mixed_" + UUID.randomUUID().toString().replace("-", "");
        database.setUrl(Servers.shared().mariaDb().createDatabase(name));
        return database;
    }

    @Test
    void tableThatATransactionUses_isNotWaitedForForLong() throws Exception {
        DataSource database = database();
        FirstRelease.loadTables(database);
        TxnLog early;
        try (Connection reader = database.getConnection();
                Statement statement = reader.createStatement()) {
            reader.setAutoCommit(false);
            statement.execute("SELECT gid FROM coordkit_txn_log");
            early = SqlTxnLog.using(database); // otherwise this would wait for a day
            decide(early, "gid-1");
            reader.rollback();
        }
        assertThat(early.facts("gid-1")).hasValue(TxnFacts.NONE.withValue(LogRules.UNSTORED_VALUE));
        TxnLog later = SqlTxnLog.using(database);
        decide(later, "gid-2");
        assertThat(later.facts("gid-2")).hasValue(FACTS);
    }

    @Test
    void processesThatMigrateAtTheSameTime_allSucceed() throws Exception {
        DataSource database = database();
        FirstRelease.loadTables(database);
        Callable<TxnLog> opening = () -> SqlTxnLog.using(database);
        List<TxnLog> logs = Crowd.run(Collections.nCopies(8, opening));
        for (int i = 0; i < logs.size(); i++) {
            decide(logs.get(i), "gid-" + i);
            assertThat(logs.get(0).facts("gid-" + i)).hasValue(FACTS);
        }
        assertThat(logs.get(0).facts("committed")).hasValue(TxnFacts.NONE);
        FirstRelease.assertHasTheCommit(logs.get(0), "committed");
        FirstRelease.commit(database, "after-the-migration");
        FirstRelease.assertHasTheCommit(logs.get(0), "after-the-migration");
    }

    @Test
    void accountThatMayNotAlterTheTable_worksWithoutTheFacts() throws Exception {
        MysqlDataSource database = database();
        FirstRelease.loadTables(database);
        String name = "clerk" + System.nanoTime() % 1_000_000_000;
        try (Connection admin = database.getConnection();
                Statement statement = admin.createStatement()) {
            statement.execute("CREATE USER " + name + " IDENTIFIED BY 'pw'");
            for (String table : List.of(LogTable.NAME, LeaseTable.NAME)) {
                statement.execute("GRANT SELECT, INSERT, UPDATE, DELETE ON " + table + " TO " + name);
            }
        }
        MysqlDataSource limited = new MysqlDataSource();
        limited.setUrl(
                database.getUrl().replaceAll("user=[^&]*", "user=" + name).replaceAll("&password=[^&]*", "")
                        + "&password=pw");

        TxnLog log = SqlTxnLog.using(limited);
        decide(log, "gid-1");
        assertThat(log.facts("gid-1")).hasValue(TxnFacts.NONE.withValue(LogRules.UNSTORED_VALUE));
        SqlTxnLog.using(database); // by an account that may
        TxnLog later = SqlTxnLog.using(limited);
        decide(later, "gid-2");
        assertThat(later.facts("gid-2")).hasValue(FACTS);
    }
}
