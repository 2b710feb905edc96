package io.coordkit.internal.sql;

import static org.assertj.core.api.Assertions.assertThat;

import io.coordkit.testkit.server.MariaDbServer;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.sql.Statement;
import org.junit.jupiter.api.Test;

/** The settings of MySQL and MariaDB that keep commits when the machine fails. */
class CommitDurabilityTest {
    private static final String FLUSH = "SET GLOBAL innodb_flush_log_at_trx_commit = 1";
    private static final String SYNC = "SET GLOBAL sync_binlog = 1";

    @Test
    void withoutABinaryLog_onlyTheFlushMatters() throws SQLException {
        try (MariaDbServer server = MariaDbServer.start();
                Connection connection = DriverManager.getConnection(server.createDatabase("shop"))) {
            assertThat(remedy(connection, 1, 0)).isEmpty();
            assertThat(remedy(connection, 3, 0)).isEmpty();
            assertThat(remedy(connection, 2, 1)).isEqualTo(FLUSH);
            assertThat(remedy(connection, 0, 0)).isEqualTo(FLUSH);
        }
    }

    @Test
    void withABinaryLog_itMustBeSynchronizedToo_unlessInnoDbFlushesTwice() throws SQLException {
        try (MariaDbServer server = MariaDbServer.start("--log-bin=binary");
                Connection connection = DriverManager.getConnection(server.createDatabase("shop"))) {
            assertThat(remedy(connection, 1, 0)).as("MariaDB's default").isEqualTo(SYNC);
            assertThat(remedy(connection, 1, 100)).isEqualTo(SYNC);
            assertThat(remedy(connection, 1, 1)).isEmpty();
            assertThat(remedy(connection, 3, 0)).isEmpty();
            assertThat(remedy(connection, 2, 0)).isEqualTo(FLUSH + "; " + SYNC);
        }
    }

    private static String remedy(Connection connection, int flush, int sync) throws SQLException {
        try (Statement statement = connection.createStatement()) {
            statement.execute("SET GLOBAL innodb_flush_log_at_trx_commit = " + flush);
            statement.execute("SET GLOBAL sync_binlog = " + sync);
        }
        return MySqlDialect.durabilityRemedy(MySqlDialect.durabilitySettings(Statements.on(connection)));
    }
}
