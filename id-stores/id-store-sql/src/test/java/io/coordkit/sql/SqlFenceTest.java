package io.coordkit.sql;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.coordkit.ConfigurationException;
import io.coordkit.lock.Hold;
import io.coordkit.testkit.server.MariaDbServer;
import io.coordkit.testkit.server.Servers;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.lang.reflect.Proxy;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Runs on MariaDB with both ways in which MySQL's driver counts updated rows, and on PostgreSQL. */
class SqlFenceTest {
    private static final MariaDbServer SERVER = Servers.shared().mariaDb();
    private static final long TOKEN = 1_800_000_000_000_000_000L;

    private static Hold hold(long token) {
        return (Hold) Proxy.newProxyInstance(
                Hold.class.getClassLoader(), new Class<?>[] {Hold.class}, (proxy, method, arguments) -> {
                    assertThat(method.getName()).isEqualTo("token");
                    return token;
                });
    }

    private static Connection connect(boolean affected, String tokenType) throws SQLException {
        Connection connection =
                DriverManager.getConnection(SERVER.createDatabase("fence") + "&useAffectedRows=" + affected);
        try (Statement statement = connection.createStatement()) {
            statement.execute("DROP TABLE IF EXISTS stock");
            statement.execute("CREATE TABLE stock (sku VARCHAR(20) PRIMARY KEY, fence_era INT NOT NULL DEFAULT 0,"
                    + " fence_token " + tokenType + " NOT NULL DEFAULT 0)");
            statement.execute("INSERT INTO stock (sku) VALUES ('4711')");
        }
        return connection;
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void owner_entersRepeatedly_andOlderOwnersAreRefused(boolean affected) throws SQLException {
        try (Connection connection = connect(affected, "BIGINT")) {
            SqlFence fence = new SqlFence("stock", "sku", 0);

            assertThat(fence.enter(connection, "4711", hold(TOKEN))).isTrue();
            assertThat(fence.enter(connection, "4711", hold(TOKEN))).isTrue();
            assertThat(fence.enter(connection, "4711", hold(TOKEN - 1))).isFalse();
            assertThat(fence.enter(connection, "4711", hold(TOKEN + 1))).isTrue();
            assertThat(fence.enter(connection, "4711", hold(TOKEN))).isFalse();
            assertThat(fence.enter(connection, "absent", hold(TOKEN))).isFalse();

            SqlFence nextEra = new SqlFence("stock", "sku", 1);
            assertThat(nextEra.enter(connection, "4711", hold(1))).isTrue();
            assertThat(nextEra.enter(connection, "4711", hold(1))).isTrue();
            assertThat(fence.enter(connection, "4711", hold(TOKEN + 1))).isFalse();
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"VARCHAR(20)", "BIGINT", "UUID"})
    void keyOfAnyType_isFoundOnPostgreSql(String keyType) throws SQLException {
        String key = keyType.equals("UUID") ? "00000000-0000-0000-0000-000000004711" : "4711";
        try (Connection connection = DriverManager.getConnection(
                        Servers.shared().postgreSql().createDatabase("fence"));
                Statement statement = connection.createStatement()) {
            statement.execute("DROP TABLE IF EXISTS stock");
            statement.execute("CREATE TABLE stock (sku " + keyType + " PRIMARY KEY, fence_era INT NOT NULL DEFAULT 0,"
                    + " fence_token INT NOT NULL DEFAULT 0)");
            statement.execute("INSERT INTO stock (sku) VALUES ('" + key + "')");
            SqlFence fence = new SqlFence("stock", "sku", 0);

            assertThatThrownBy(() -> fence.enter(connection, key, hold(TOKEN)))
                    .isInstanceOf(ConfigurationException.class)
                    .satisfies(refusal -> statement.execute(remedy(refusal)));
            assertThat(fence.enter(connection, key, hold(TOKEN))).isTrue();
            assertThat(fence.enter(connection, key, hold(TOKEN))).isTrue();
            assertThat(fence.enter(connection, key, hold(TOKEN - 1))).isFalse();
            assertThat(fence.enter(connection, key.replace('7', '8'), hold(TOKEN)))
                    .as("no such row")
                    .isFalse();
        }
    }

    /** Returns a connection to a database with the table {@code depot.stock}, which is not in its own schema. */
    private static Connection withDepot(String database, String fenceColumns) throws SQLException {
        String url = switch (database) {
            case "postgresql" -> Servers.shared().postgreSql().createDatabase("fence");
            case "mariadb" -> SERVER.createDatabase("fence");
            default -> Servers.shared().h2().createDatabase("fence");
        };
        Connection connection = DriverManager.getConnection(url);
        run(
                connection,
                "CREATE SCHEMA IF NOT EXISTS depot; DROP TABLE IF EXISTS depot.stock;"
                        + " CREATE TABLE depot.stock (store INT, sku VARCHAR(20), " + fenceColumns
                        + ", PRIMARY KEY (store, sku));"
                        + " INSERT INTO depot.stock (store, sku) VALUES (1, '4711'), (2, '4711')");
        return connection;
    }

    private static void run(Connection connection, String statements) throws SQLException {
        try (Statement statement = connection.createStatement()) {
            for (String sql : statements.split("; ", -1)) {
                statement.execute(sql);
            }
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"postgresql", "mariadb", "h2"})
    void qualifiedTableWithCompositeKey_isCheckedAndFencedByRow(String database) throws SQLException {
        try (Connection connection = withDepot(database, "fence_era INT DEFAULT 0, fence_token INT DEFAULT 0")) {
            SqlFence fence = new SqlFence("depot.stock", List.of("store", "sku"), 0);
            assertThatThrownBy(() -> fence.enter(connection, List.of("1", "4711"), hold(TOKEN)))
                    .hasMessageContaining("cannot store numbers")
                    .satisfies(refusal -> run(connection, remedy(refusal)));

            assertThat(fence.enter(connection, List.of("1", "4711"), hold(TOKEN)))
                    .isTrue();
            assertThat(fence.enter(connection, List.of("1", "4711"), hold(TOKEN - 1)))
                    .isFalse();
            assertThat(fence.enter(connection, List.of("2", "4711"), hold(TOKEN - 1)))
                    .isTrue();
            assertThat(fence.enter(connection, List.of("3", "4711"), hold(TOKEN)))
                    .isFalse();
            assertThatThrownBy(() -> fence.enter(connection, "4711", hold(TOKEN)))
                    .isInstanceOf(IllegalArgumentException.class);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"postgresql", "mariadb", "h2"})
    void nullInTheFence_throwsWithARemedyThatWorks(String database) throws SQLException {
        for (String columns :
                List.of("fence_era INT, fence_token BIGINT", "fence_era INT DEFAULT 0, fence_token BIGINT")) {
            try (Connection connection = withDepot(database, columns)) {
                SqlFence fence = new SqlFence("depot.stock", "store", 0);
                assertThat(fence.enter(connection, "3", hold(TOKEN)))
                        .as("no such row")
                        .isFalse();
                assertThatThrownBy(() -> fence.enter(connection, "1", hold(TOKEN)))
                        .isInstanceOf(ConfigurationException.class)
                        .satisfies(refusal -> run(connection, remedy(refusal)));

                run(connection, "INSERT INTO depot.stock (store, sku) VALUES (3, '4711')");
                assertThat(fence.enter(connection, "1", hold(TOKEN))).isTrue();
                assertThat(fence.enter(connection, "3", hold(TOKEN))).isTrue();
            }
        }
    }

    private static String remedy(Throwable refusal) {
        return String.valueOf(refusal.getMessage()).split("Run: ", 2)[1];
    }

    @Test
    void autoCommit_causesOneWarning() throws SQLException {
        PrintStream before = System.err;
        ByteArrayOutputStream log = new ByteArrayOutputStream();
        try (Connection connection = connect(false, "BIGINT")) {
            System.setErr(new PrintStream(log, true, UTF_8));
            SqlFence fence = new SqlFence("stock", "sku", 0);
            connection.setAutoCommit(false);
            assertThat(fence.enter(connection, "4711", hold(TOKEN))).isTrue();
            assertThat(log.toString(UTF_8)).doesNotContain("was entered with auto-commit");
            connection.setAutoCommit(true);
            assertThat(fence.enter(connection, "4711", hold(TOKEN))).isTrue();
            assertThat(fence.enter(connection, "4711", hold(TOKEN))).isTrue();
        } finally {
            System.setErr(before);
        }
        assertThat(log.toString(UTF_8)).containsOnlyOnce("table stock was entered with auto-commit on");
    }

    @ParameterizedTest
    @ValueSource(strings = {"INT", "INT UNSIGNED", "DOUBLE", "DECIMAL(18)", "TINYINT(1)"})
    void columnThatCannotHoldTokens_isRefused(String type) throws SQLException {
        try (Connection connection = connect(false, type);
                Statement statement = connection.createStatement()) {
            statement.execute("SET sql_mode = ''");
            SqlFence fence = new SqlFence("stock", "sku", 0);
            assertThatThrownBy(() -> fence.enter(connection, "4711", hold(TOKEN)))
                    .isInstanceOf(ConfigurationException.class)
                    .hasMessageContainingAll("fence_token", "stock", "ALTER TABLE stock MODIFY fence_token BIGINT");

            statement.execute("ALTER TABLE stock MODIFY fence_token BIGINT DEFAULT 0 NOT NULL");
            assertThat(fence.enter(connection, "4711", hold(TOKEN))).isTrue();
            assertThat(fence.enter(connection, "4711", hold(TOKEN - 1))).isFalse();
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"BIGINT UNSIGNED", "DECIMAL(19)"})
    void otherWideColumns_areAccepted(String type) throws SQLException {
        try (Connection connection = connect(false, type)) {
            assertThat(new SqlFence("stock", "sku", 0).enter(connection, "4711", hold(TOKEN)))
                    .isTrue();
        }
    }

    @Test
    void uuidAgainstSixteenBytes_namesTheCause_butOtherKeysWork() throws SQLException {
        PrintStream before = System.err;
        ByteArrayOutputStream log = new ByteArrayOutputStream();
        try (Connection connection = connect(false, "BIGINT")) {
            System.setErr(new PrintStream(log, true, UTF_8));
            run(connection, "ALTER TABLE stock MODIFY sku BINARY(16); UPDATE stock SET sku = 'sixteen-letters!'");
            SqlFence fence = new SqlFence("stock", "sku", 0);

            assertThat(fence.enter(connection, "absent", hold(TOKEN))).isFalse();
            assertThat(fence.enter(connection, "sixteen-letters!", hold(TOKEN))).isTrue();
            assertThat(log.toString(UTF_8)).doesNotContain("16 bytes");
            for (int call = 0; call < 2; call++) {
                assertThat(fence.enter(connection, "00000000-0000-0000-0000-000000004711", hold(TOKEN)))
                        .isFalse();
            }
        } finally {
            System.setErr(before);
        }
        assertThat(log.toString(UTF_8)).containsOnlyOnce("Column sku of table stock stores 16 bytes");
    }
}
