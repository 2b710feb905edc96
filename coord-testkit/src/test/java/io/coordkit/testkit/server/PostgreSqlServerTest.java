package io.coordkit.testkit.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("extended")
final class PostgreSqlServerTest {

    @Test
    void acknowledgedCommit_survivesKill9() throws SQLException {
        try (PostgreSqlServer server = PostgreSqlServer.start()) {
            String url = server.createDatabase("Orders");
            assertThat(server.createDatabase("Orders")).isEqualTo(url);
            execute(url, "CREATE TABLE t (n INT PRIMARY KEY)");
            execute(url, "INSERT INTO t VALUES (7)");
            // The process of an open connection must end, too. Otherwise the server refuses to start again.
            try (Connection open = DriverManager.getConnection(url)) {
                server.kill9();
                assertThat(open.isValid(1)).isFalse();
            }
            assertThatThrownBy(() -> DriverManager.getConnection(url)).isInstanceOf(SQLException.class);
            server.restart();

            assertThat(text(url, "SELECT n FROM t")).isEqualTo("7");
        }
    }

    @Test
    void stoppedServer_doesNotWaitForItsClients_andRestartsEmptyOnRequest() throws SQLException {
        try (PostgreSqlServer server = PostgreSqlServer.start()) {
            String url = server.createDatabase("orders");
            long before = System.nanoTime();
            try (Connection open = DriverManager.getConnection(url)) {
                server.stop();
                assertThat(open.isValid(1)).isFalse();
            }
            assertThat(Duration.ofNanos(System.nanoTime() - before)).isLessThan(Duration.ofSeconds(25));
            server.restartEmpty();
            assertThatThrownBy(() -> DriverManager.getConnection(url)).hasMessageContaining("orders");
        }
    }

    /** Each connection has a process of its own, which must be suspended, too. */
    @Test
    void pausedServer_doesNotAnswerOnOpenConnections() throws Exception {
        try (PostgreSqlServer server = PostgreSqlServer.start();
                Connection open = DriverManager.getConnection(server.createDatabase("orders"))) {
            server.pause();
            CompletableFuture<Boolean> answer = CompletableFuture.supplyAsync(() -> isValid(open));
            Thread.sleep(200);
            assertThat(answer).isNotDone();
            server.resume();
            assertThat(answer.get()).isTrue();
        }
    }

    @Test
    void settings_areAsInProduction_andCanBeChanged() throws SQLException {
        String shared = Servers.shared().postgreSql().createDatabase("settings");
        for (String setting : List.of("fsync", "full_page_writes", "synchronous_commit")) {
            assertThat(text(shared, "SHOW " + setting)).as(setting).isEqualTo("on");
        }
        assertThat(text(shared, "SHOW max_prepared_transactions")).isEqualTo("100");
        assertThatThrownBy(() -> DriverManager.getConnection(shared.replace("test-only", "wrong")))
                .hasMessageContaining("password");
        try (PostgreSqlServer server = PostgreSqlServer.start("--max_prepared_transactions=0")) {
            assertThat(text(server.createDatabase("settings"), "SHOW max_prepared_transactions"))
                    .isEqualTo("0");
        }
    }

    @Test
    void pgBouncer_servesEveryAccount_andChangesTheSessionBetweenTransactions() throws SQLException {
        PostgreSqlServer server = Servers.shared().postgreSql();
        String name = "bounced_" + Long.toHexString(System.nanoTime());
        String direct = server.createDatabase(name);
        // The container image stores all passwords in this form.
        execute(direct, "SET password_encryption = 'scram-sha-256'; CREATE ROLE " + name + " LOGIN PASSWORD 'other'");
        PgBouncer bouncer = Servers.shared().pgBouncer();
        String url = bouncer.inFrontOf(direct);
        assertThat(text(url + "&user=" + name + "&password=other", "SELECT current_user"))
                .isEqualTo(name);
        try (Connection connection = DriverManager.getConnection(url)) {
            String first = text(connection, "SELECT pg_backend_pid()");
            try (Connection other = DriverManager.getConnection(url)) {
                other.setAutoCommit(false);
                // Until its transaction ends, the other client occupies a session, so PgBouncer needs a second one.
                text(other, "SELECT 1");
                text(connection, "SELECT 1");
                other.commit();
            }
            assertThat(List.of(
                            text(connection, "SELECT pg_backend_pid()"), text(connection, "SELECT pg_backend_pid()")))
                    .anyMatch(session -> !session.equals(first));
        }
        assertThatThrownBy(() -> bouncer.inFrontOf(url)).hasMessageContaining(server.address());
    }

    private static boolean isValid(Connection connection) {
        try {
            return connection.isValid(60);
        } catch (SQLException e) {
            throw new IllegalStateException(e);
        }
    }

    private static void execute(String url, String sql) throws SQLException {
        try (Connection connection = DriverManager.getConnection(url);
                Statement statement = connection.createStatement()) {
            statement.execute(sql);
        }
    }

    private static String text(String url, String sql) throws SQLException {
        try (Connection connection = DriverManager.getConnection(url)) {
            return text(connection, sql);
        }
    }

    private static String text(Connection connection, String sql) throws SQLException {
        try (Statement statement = connection.createStatement();
                ResultSet rows = statement.executeQuery(sql)) {
            assertThat(rows.next()).isTrue();
            return rows.getString(1);
        }
    }
}
