package io.coordkit.testkit.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/** Containers can be stopped and suspended like processes. Runs only in {@code make conformance}. */
@Tag("conformance")
@Execution(ExecutionMode.CONCURRENT)
class DockerSupportTest {
    private static final Map<String, String> OF_A_USER =
            Map.of("MYSQL_DATABASE", "shop", "MYSQL_USER", "clerk", "MYSQL_PASSWORD", "s3cret");

    @Test
    void aContainerKeepsItsDataAfterAKill_untilItRestartsEmpty() {
        try (RedisServer redis = RedisServer.startDurable()) {
            assertThat(redis.origin()).startsWith("the image redis:");
            assertThat(redis.version()).isEqualTo(redis.info("redis_version"));
            redis.command("SET", "a", "1");
            redis.kill9();
            assertThatThrownBy(() -> redis.command("PING")).isInstanceOf(IllegalStateException.class);
            redis.restart();
            assertThat(redis.command("GET", "a")).isEqualTo("1");
            redis.restartEmpty();
            assertThat(redis.command("GET", "a")).isEmpty();
        }
    }

    @Test
    void aContainerThatIsStoppedEndsInOrder_andKeepsItsData() {
        // This server writes its data only when it stops.
        try (RedisServer redis = RedisServer.start("--save", "3600", "1")) {
            redis.command("SET", "a", "1");
            redis.stop();
            assertThatThrownBy(() -> redis.command("PING")).isInstanceOf(IllegalStateException.class);
            redis.restart();
            assertThat(redis.command("GET", "a")).isEqualTo("1");
        }
    }

    @Test
    void aPausedContainerDoesNotAnswer_untilItIsResumed() {
        try (ZooKeeperServer zooKeeper = ZooKeeperServer.start()) {
            zooKeeper.pause();
            assertThat(zooKeeper.isReady()).isFalse();
            zooKeeper.resume();
            Await.until(zooKeeper::isReady, Duration.ofSeconds(20), zooKeeper + " to answer again");
            zooKeeper.pause();
            zooKeeper.kill9();
            zooKeeper.restart();
        }
    }

    @Test
    void aDisconnectedContainerDoesNotAnswer_butKeepsItsConnections() throws Exception {
        try (MySqlServer server = MySqlServer.startOnOwnNetwork();
                Connection connection = DriverManager.getConnection(server.jdbcUrl(""))) {
            server.disconnect();
            assertThat(server.isReady()).isFalse();
            server.reconnect();
            Await.until(server::isReady, Duration.ofSeconds(20), server + " to answer again");
            assertThat(connection.isValid(5)).isTrue();
            server.disconnect();
            server.restart();
            assertThat(server.isReady()).isTrue();
        }
    }

    @Test
    void aServerWithoutItsOwnNetworkCannotBeDisconnected() {
        try (RedisServer redis = RedisServer.start()) {
            assertThatThrownBy(redis::disconnect)
                    .isInstanceOf(UnsupportedOperationException.class)
                    .hasMessageContaining("no network of its own");
        }
    }

    @Test
    void aContainerReportsTheVersionOfItsServer() {
        try (EtcdServer etcd = EtcdServer.start()) {
            assertThat(etcd.version()).startsWith("3.");
            assertThat(etcd.origin()).startsWith("the image ");
        }
    }

    @Test
    void aContainerThatDoesNotStart_isReportedWithItsOutput() {
        assertThatThrownBy(() -> RedisServer.start("--no-such-option", "1"))
                .isInstanceOf(IllegalStateException.class)
                .hasMessageContaining("no-such-option");
    }

    @Test
    void aCommitToMySqlSurvivesKill9() throws SQLException {
        try (MySqlServer server = MySqlServer.start()) {
            String url = server.createDatabase("orders");
            execute(url, "CREATE TABLE t (n INT PRIMARY KEY)");
            server.kill9();
            assertThatThrownBy(() -> execute(url, "DROP TABLE t")).isInstanceOf(SQLException.class);
            server.restart();
            execute(url, "DROP TABLE t");
        }
    }

    @Test
    void theImageOfMySqlCreatesTheGivenDatabaseAndUser() throws SQLException {
        try (MySqlServer server = MySqlServer.startInContainer(OF_A_USER)) {
            execute(urlOfTheUser(server), "CREATE TABLE t (n INT PRIMARY KEY)");
        }
    }

    @Test
    void theImageOfMariaDbCreatesThemToo_withTheVariablesOfMySql() throws SQLException {
        try (MariaDbServer server = MariaDbServer.startInContainer(OF_A_USER)) {
            execute(urlOfTheUser(server), "CREATE TABLE t (n INT PRIMARY KEY)");
        }
    }

    private static String urlOfTheUser(SqlServer server) {
        return "jdbc:mysql://" + server.address()
                + "/shop?user=clerk&password=s3cret&sslMode=DISABLED&allowPublicKeyRetrieval=true";
    }

    private static void execute(String url, String sql) throws SQLException {
        try (Connection connection = DriverManager.getConnection(url);
                Statement statement = connection.createStatement()) {
            statement.execute(sql);
        }
    }
}
