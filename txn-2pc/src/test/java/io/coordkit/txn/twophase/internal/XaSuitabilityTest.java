package io.coordkit.txn.twophase.internal;

import static org.assertj.core.api.Assertions.assertThat;

import io.coordkit.internal.sql.QualifiedTable;
import io.coordkit.internal.sql.Statements;
import io.coordkit.testkit.server.MariaDbServer;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class XaSuitabilityTest {
    @ParameterizedTest
    @CsvSource({"8.0.9, 1", "8.0.29, 1", "8.0.28-log, 1", "8.0.30, 0", "8.0.100, 0", "8.4.0, 0", "10.11.8-MariaDB, 0"})
    void binaryLogBeforeMySql8030_isARisk(String version, int risks) {
        assertThat(XaSuitability.risksOfBinaryLog("shop", version, "ROW")).hasSize(risks);
    }

    @Test
    void readOnlyEngine_acceptsNoWrites_andStatementBasedReplicationIsARisk() throws SQLException {
        try (MariaDbServer server = MariaDbServer.start(
                        "--innodb-read-only", "--log-bin", "--sync-binlog=1", "--binlog-format=STATEMENT");
                Connection connection = DriverManager.getConnection(server.jdbcUrl("mysql"))) {
            Statements sql = Statements.on(connection);
            String table = "innodb_table_stats";

            assertThat(sql.dialect().isReadOnly(sql)).isTrue();
            assertThat(sql.dialect().acceptsWrites(sql, new QualifiedTable("mysql", table, table, table)))
                    .isFalse();
            assertThat(XaSuitability.checkDurabilityOfMySql(sql, "shop"))
                    .singleElement()
                    .matches(risk -> risk.stops(true) && risk.message().endsWith("Set binlog_format=ROW"));
        }
    }
}
