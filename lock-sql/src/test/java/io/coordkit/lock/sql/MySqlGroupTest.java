package io.coordkit.lock.sql;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.coordkit.internal.sql.Dialect;
import io.coordkit.internal.sql.ServerTraits;
import io.coordkit.internal.sql.Statements;
import io.coordkit.lock.Locks;
import io.coordkit.testkit.server.MySqlServer;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** One server with the settings of a group. {@code GroupReplicationTest} runs all components on a real group. */
@Tag("conformance")
class MySqlGroupTest {
    @Test
    void onlyAGroupWithSeveralPrimaries_getsFreshReads_andNoChangeOfATable() throws SQLException {
        try (MySqlServer server = MySqlServer.start();
                Connection operator = DriverManager.getConnection(server.createDatabase("shop"))) {
            Statements sql = Statements.on(operator);
            Dialect dialect = sql.dialect();
            String addColumn = "ALTER TABLE coordkit_lock ADD COLUMN note INT";
            ServerTraits alone = dialect.traits(sql);
            assertThat(alone.hasSeveralWriters()).isFalse();
            assertThat(alone.freshReads().set()).isEmpty();
            sql.execute("INSTALL PLUGIN group_replication SONAME 'group_replication.so'");
            sql.execute("SET GLOBAL group_replication_single_primary_mode = OFF");
            assertThat(dialect.traits(sql)).isEqualTo(alone); // the server is in no group yet

            sql.execute("SET GLOBAL group_replication_group_name = '11111111-2222-3333-4444-555555555555'");
            Locks.open(server.jdbcUrl("shop")).close();
            assertThat(dialect.traits(sql).hasSeveralWriters()).isTrue();
            assertRaised(sql, "EVENTUAL", "BEFORE");
            assertRaised(sql, "AFTER", "BEFORE_AND_AFTER");
            assertRaised(sql, "BEFORE_AND_AFTER", "BEFORE_AND_AFTER");
            assertThatThrownBy(() -> dialect.alterInPlace(sql, addColumn)).hasMessageContaining("several primaries");

            sql.execute("SET GLOBAL group_replication_single_primary_mode = ON");
            assertThat(dialect.traits(sql)).isEqualTo(alone);
            dialect.alterInPlace(sql, addColumn);
        }
    }

    private static void assertRaised(Statements sql, String from, String to) throws SQLException {
        Statements.Call<String> level =
                () -> sql.one(row -> row.getString(1), "SELECT @@group_replication_consistency");
        sql.execute("SET group_replication_consistency = '" + from + "'");

        assertThat(sql.with(sql.dialect().traits(sql).freshReads(), level)).isEqualTo(to);
        assertThat(level.run()).isEqualTo(from);
    }
}
