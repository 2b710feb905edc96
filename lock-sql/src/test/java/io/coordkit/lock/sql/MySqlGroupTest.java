package io.coordkit.lock.sql;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.coordkit.ConfigurationException;
import io.coordkit.internal.sql.Statements;
import io.coordkit.lock.Locks;
import io.coordkit.testkit.server.MySqlServer;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** All parts check the server at their first connection, in the same code as locks. */
@Tag("conformance")
class MySqlGroupTest {
    @Test
    void onlyAGroupWithSeveralPrimaries_isRefused() throws SQLException {
        try (MySqlServer server = MySqlServer.start();
                Connection operator = DriverManager.getConnection(server.createDatabase("shop"))) {
            String url = server.jdbcUrl("shop");
            Statements sql = Statements.on(operator);
            sql.execute("INSTALL PLUGIN group_replication SONAME 'group_replication.so'");
            sql.execute("SET GLOBAL group_replication_single_primary_mode = OFF");
            Locks.open(url).close(); // the server is in no group yet

            sql.execute("SET GLOBAL group_replication_group_name = '11111111-2222-3333-4444-555555555555'");
            assertThatThrownBy(() -> Locks.open(url).close())
                    .isInstanceOf(ConfigurationException.class)
                    .hasMessageContaining("switch_to_single_primary_mode");

            sql.execute("SET GLOBAL group_replication_single_primary_mode = ON");
            Locks.open(url).close();
        }
    }
}
