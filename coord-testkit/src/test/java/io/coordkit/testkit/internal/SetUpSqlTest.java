package io.coordkit.testkit.internal;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.coordkit.testkit.TooLate;
import io.coordkit.testkit.server.Servers;
import java.sql.Statement;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("extended")
class SetUpSqlTest {
    @Test
    void silentMariaDb_isLate() {
        assertLate(Servers.shared().mariaDb().createDatabase("set_up"), "SELECT SLEEP(20)");
    }

    @Test
    void silentPostgreSql_isLate() {
        assertLate(Servers.shared().postgreSql().createDatabase("set_up"), "SELECT pg_sleep(20)");
    }

    @Test
    void refusedStatement_isNotLate() {
        String url = Servers.shared().postgreSql().createDatabase("set_up");

        assertThatThrownBy(() -> execute(url, Duration.ofMinutes(1), "SELECT * FROM missing"))
                .isInstanceOf(IllegalStateException.class)
                .hasMessageContainingAll("No tables", "missing");
    }

    private static void assertLate(String url, String sql) {
        assertThatThrownBy(() -> execute(url, Duration.ofSeconds(1), sql))
                .isInstanceOf(TooLate.class)
                .hasMessage("No tables: the server did not answer in time");
    }

    private static void execute(String url, Duration limit, String sql) {
        SetUpSql.run(url, limit, "No tables", connection -> {
            try (Statement statement = connection.createStatement()) {
                return statement.execute(sql);
            }
        });
    }
}
