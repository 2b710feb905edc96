package io.coordkit.txn.core;

import static org.assertj.core.api.Assertions.assertThat;

import io.coordkit.internal.sql.Statements;
import io.coordkit.testkit.server.MySqlServer;
import io.coordkit.testkit.server.Servers;
import io.coordkit.testkit.server.SqlServer;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A trigger may read the tenant from a user variable. An account with few rights does not see that trigger. */
@Tag("slow")
class HiddenTriggersTest {
    /** Returns the values that count as signs of tenants, after an account with these rights has set a variable. */
    private static List<String> signs(SqlServer server, String variable, String... rights) throws SQLException {
        String name = "app" + UUID.randomUUID().toString().substring(0, 8);
        String url = server.createDatabase(name);
        try (Connection admin = DriverManager.getConnection(url)) {
            Statements.on(admin).execute("CREATE USER " + name + " IDENTIFIED BY 'test'");
            for (String right : rights) {
                Statements.on(admin).execute("GRANT " + right + " TO " + name);
            }
        }
        try (Connection connection = DriverManager.getConnection(url, name, "test")) {
            Statements sql = Statements.on(connection);
            sql.execute("SET " + variable + " = 'acme'");
            List<String> reads = sql.dialect().sessionReads(sql);
            return reads.isEmpty()
                    ? reads
                    : sql.list(row -> row.getString(1), "SELECT " + String.join(" UNION SELECT ", reads));
        }
    }

    @Test
    void onMariaDb_aForeignVariableIsASign_unlessTheAccountSeesAllTriggers() throws SQLException {
        SqlServer server = Servers.shared().mariaDb();

        assertThat(signs(server, "@tenant", "SELECT, INSERT ON *")).containsExactly("acme");
        assertThat(signs(server, "@'odd ` name?'", "SELECT, INSERT ON *")).containsExactly("acme");
        assertThat(signs(server, "@coordkit_timeout", "SELECT, INSERT ON *")).isEmpty();
        assertThat(signs(server, "@tenant", "SELECT, TRIGGER ON *")).isEmpty();
    }

    @Test
    @Tag("conformance")
    void onMySql_variablesAreSeenOnlyWithAFurtherRight() throws SQLException {
        try (MySqlServer server = MySqlServer.startWith("--performance-schema=ON")) {
            String variables = "SELECT ON performance_schema.user_variables_by_thread";

            assertThat(signs(server, "@tenant", "SELECT, INSERT ON *", variables))
                    .containsExactly("acme");
            assertThat(signs(server, "@tenant", "SELECT, TRIGGER ON *", variables))
                    .isEmpty();
            assertThat(signs(server, "@tenant", "SELECT, INSERT ON *")).isEmpty();
        }
    }
}
