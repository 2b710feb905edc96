package io.coordkit.sql;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.coordkit.ConfigurationException;
import io.coordkit.lock.FencedLock;
import io.coordkit.lock.Hold;
import io.coordkit.lock.LockClient;
import io.coordkit.lock.LockUnreachableException;
import io.coordkit.lock.Locks;
import io.coordkit.lock.memory.MemoryLocks;
import io.coordkit.testkit.server.MariaDbServer;
import io.coordkit.testkit.server.Servers;
import java.lang.reflect.Proxy;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Runs on MariaDB with both ways in which MySQL's driver counts updated rows, and on PostgreSQL. */
class SqlFenceTest {
    private static final MariaDbServer SERVER = Servers.shared().mariaDb();
    private static final long TOKEN = 1_800_000_000_000_000_000L;
    private static final String FENCE_COLUMNS = "fence_era INT DEFAULT 0, fence_token BIGINT DEFAULT 0";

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
        connection.setAutoCommit(false);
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
            connection.setAutoCommit(false);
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
        connection.setAutoCommit(false);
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
    void autoCommit_isRejected_andStoresNoToken() throws SQLException {
        try (Connection connection = connect(false, "BIGINT")) {
            SqlFence fence = new SqlFence("stock", "sku", 0);
            connection.setAutoCommit(true);
            assertThatThrownBy(() -> fence.enter(connection, "4711", hold(TOKEN)))
                    .isInstanceOf(IllegalStateException.class)
                    .hasMessageContainingAll("stock", "setAutoCommit(false)");

            connection.setAutoCommit(false);
            assertThat(fence.enter(connection, "4711", hold(TOKEN - 1))).isTrue();
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"postgresql", "mariadb", "h2"})
    void keyOfSeveralRows_isRejected(String database) throws SQLException {
        try (Connection connection = withDepot(database, FENCE_COLUMNS)) {
            assertThatThrownBy(() -> new SqlFence("depot.stock", "sku", 0).enter(connection, "4711", hold(TOKEN)))
                    .isInstanceOf(ConfigurationException.class)
                    .hasMessageContaining("unique key");
        }
    }

    @Test
    void newerToken_isAnErrorOfTheEra_onlyIfTheStoreConfirmsTheHold() throws Exception {
        try (Connection connection = connect(false, "BIGINT");
                LockClient locks = Locks.open("memory:" + UUID.randomUUID());
                Hold hold = locks.mutex("sku").acquire(Duration.ofMinutes(1));
                Hold writer = locks.readWrite("sku").write().acquire(Duration.ofMinutes(1))) {
            SqlFence fence = new SqlFence("stock", "sku", 1);
            assertThat(fence.enter(connection, "4711", hold(Long.MAX_VALUE))).isTrue(); // from another lock store
            FencedLock reentrant = locks.mutex("other").asReentrantLock();
            reentrant.lock();
            try {
                for (Hold current : List.of(hold, writer, reentrant.hold())) {
                    assertThatThrownBy(() -> fence.enter(connection, "4711", current))
                            .isInstanceOf(ConfigurationException.class)
                            .hasMessageContainingAll("table stock", "of era 1", "raise the era to 2");
                }
            } finally {
                reentrant.unlock();
            }

            locks.admin().forceReleaseImmediately("sku", "a test");
            assertThat(fence.enter(connection, "4711", hold)).isFalse();
            assertThat(new SqlFence("stock", "sku", 2).enter(connection, "4711", writer))
                    .isTrue();
            assertThatThrownBy(() -> fence.enter(connection, "4711", writer)).hasMessageContaining("higher era");
        }
    }

    @Test
    void newerToken_whileTheLockStoreIsDown_isNoAnswer() throws Exception {
        MemoryLocks store = MemoryLocks.create();
        try (Connection connection = connect(false, "BIGINT");
                LockClient locks = store.connect();
                Hold hold = locks.mutex("sku").withLease(Duration.ofHours(1)).acquire(Duration.ofMinutes(1))) {
            SqlFence fence = new SqlFence("stock", "sku", 1);
            assertThat(fence.enter(connection, "4711", hold(Long.MAX_VALUE))).isTrue();
            store.stop();
            assertThatThrownBy(() -> fence.enter(connection, "4711", hold))
                    .isInstanceOf(LockUnreachableException.class);
            store.start();
        }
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

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '"',
            value = {
                "mariadb | BINARY(16) | X'3f2b8c1e7a4d1e5f9b6a0c1d2e3f4a5b'",
                "mariadb | BINARY(16) | X'1e5f7a4d3f2b8c1e9b6a0c1d2e3f4a5b'",
                "mariadb | VARBINARY(36) | '3f2b8c1e-7a4d-1e5f-9b6a-0c1d2e3f4a5b'",
                "mariadb | CHAR(36) | '3f2b8c1e-7a4d-1e5f-9b6a-0c1d2e3f4a5b'",
                "postgresql | BYTEA | decode('3f2b8c1e7a4d1e5f9b6a0c1d2e3f4a5b', 'hex')",
                "h2 | BINARY(16) | X'3f2b8c1e7a4d1e5f9b6a0c1d2e3f4a5b'",
                "h2 | UUID | '3f2b8c1e-7a4d-1e5f-9b6a-0c1d2e3f4a5b'"
            })
    void uuid_isFoundInEachStoredForm(String database, String type, String stored) throws SQLException {
        UUID id = UUID.fromString("3f2b8c1e-7a4d-1e5f-9b6a-0c1d2e3f4a5b");
        try (Connection connection = withDepot(database, "id " + type + ", " + FENCE_COLUMNS)) {
            run(connection, "UPDATE depot.stock SET id = " + stored + " WHERE store = 1");
            SqlFence fence = new SqlFence("depot.stock", "id", 0);

            assertThat(fence.enter(connection, id, hold(TOKEN))).isTrue();
            assertThat(fence.enter(connection, id, hold(TOKEN - 1))).isFalse();
            assertThat(fence.enter(connection, new UUID(1, 2), hold(TOKEN))).isFalse();
            assertThat(new SqlFence("depot.stock", List.of("store", "id"), 0)
                            .enter(connection, List.of("1", id.toString()), hold(TOKEN)))
                    .isTrue();
        }
    }

    @Test
    void otherTextInSixteenBytes_isFound() throws SQLException {
        try (Connection connection = connect(false, "BIGINT")) {
            run(connection, "ALTER TABLE stock MODIFY sku BINARY(16); UPDATE stock SET sku = 'sixteen-letters!'");
            assertThat(new SqlFence("stock", "sku", 0).enter(connection, "sixteen-letters!", hold(TOKEN)))
                    .isTrue();
        }
    }
}
