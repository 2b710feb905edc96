package io.coordkit.internal.sql;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.coordkit.ConfigurationException;
import io.coordkit.sql.CommitDurability;
import io.coordkit.testkit.server.MariaDbServer;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.stream.Collectors;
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
            assertThat(remedy(connection, 2, 1)).isEqualTo("TWO_PHASE " + FLUSH);
            assertThat(remedy(connection, 0, 0)).isEqualTo("ALL_COMPONENTS " + FLUSH);
            assertThatThrownBy(() -> CommitDurability.require(connection))
                    .isInstanceOf(ConfigurationException.class)
                    .hasMessageContaining(FLUSH);
        }
    }

    @Test
    void withABinaryLog_itMustBeSynchronizedToo_unlessInnoDbFlushesTwice() throws SQLException {
        try (MariaDbServer server = MariaDbServer.start("--log-bin=binary");
                Connection connection = DriverManager.getConnection(server.createDatabase("shop"))) {
            assertThat(remedy(connection, 1, 0)).as("MariaDB's default").isEqualTo("TWO_PHASE " + SYNC);
            assertThat(remedy(connection, 1, 100)).isEqualTo("TWO_PHASE " + SYNC);
            assertThat(remedy(connection, 1, 1)).isEmpty();
            assertThat(remedy(connection, 3, 0)).isEmpty();
            assertThat(remedy(connection, 2, 0)).isEqualTo("TWO_PHASE " + FLUSH + "; " + SYNC);
        }
    }

    /** Returns whose startup fails, and the remedy. */
    private static String remedy(Connection connection, int flush, int sync) throws SQLException {
        try (Statement statement = connection.createStatement()) {
            statement.execute("SET GLOBAL innodb_flush_log_at_trx_commit = " + flush);
            statement.execute("SET GLOBAL sync_binlog = " + sync);
        }
        Statements sql = Statements.on(connection);
        return sql.dialect().checkDurability(sql, "shop").stream()
                .map(risk -> risk.reach() + risk.message().replaceFirst(".*\\. Run( .*) and set the same.*", "$1"))
                .collect(Collectors.joining());
    }
}
