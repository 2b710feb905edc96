package io.coordkit.jdbc.internal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.alibaba.druid.pool.xa.DruidXADataSource;
import com.alibaba.druid.sql.SQLUtils;
import com.zaxxer.hikari.HikariDataSource;
import io.coordkit.BackendUnreachableException;
import io.coordkit.ConfigurationException;
import io.coordkit.jdbc.internal.xa.XaConnector;
import java.lang.reflect.Proxy;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Arrays;
import java.util.Objects;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A data source that cannot serve Coordkit must not look like a database that is down. */
class UnsuitableSourceTest {
    @Test
    void start_namesTheParserThatHasFailed_butNotForAFaultOfCoordkit() throws SQLException {
        try (var pool = TestDatabase.of(TestDatabase.Kind.H2).hikari(1)) {
            SqlClient client = new SqlClient(pool, "The database");

            assertThatThrownBy(() -> client.start(
                            Optional.empty(),
                            (session, tables) -> SQLUtils.parseStatements("CHECKPOINT SYNC", "mysql")))
                    .isInstanceOf(ConfigurationException.class)
                    .hasMessageContainingAll("com.alibaba.druid.sql.parser", "connects directly");
            assertThatThrownBy(() -> client.start(Optional.empty(), (session, tables) -> Objects.checkIndex(1, 1)))
                    .isInstanceOf(IndexOutOfBoundsException.class);
        }
    }

    /** Druid knows no XA connections of Connector/J 9. */
    @Test
    void xaSourceThatCannotGiveConnections_isRejected_withItsClassAndTheException() throws SQLException {
        try (DruidXADataSource druid = new DruidXADataSource()) {
            druid.setUrl(TestDatabase.of(TestDatabase.Kind.MARIADB).url());

            assertThatThrownBy(() -> new XaConnector("north", druid, Duration.ofSeconds(30)).start(session -> true))
                    .isInstanceOf(ConfigurationException.class)
                    .hasMessageContainingAll("'north'", "DruidXADataSource", "SQLFeatureNotSupportedException");
        }
    }

    @Test
    void sourceThatLacksAClassOfItsDriver_isNoOutage() {
        try (HikariDataSource pool = new HikariDataSource() {
            @Override
            public Connection getConnection() {
                throw new NoClassDefFoundError("com/mysql/jdbc/Connection");
            }
        }) {
            assertThatThrownBy(() -> new SqlClient(pool, "The database").start(Optional.empty(), (sql, tables) -> 1))
                    .isInstanceOf(ConfigurationException.class)
                    .hasMessageContainingAll("com/mysql/jdbc/Connection", "versions");
        }
    }

    @Test
    void fullPool_isNotReportedAsASilentDatabase() throws SQLException {
        try (DruidXADataSource druid = new DruidXADataSource()) {
            druid.setUrl(TestDatabase.of(TestDatabase.Kind.H2).url());
            druid.setMaxActive(1);
            druid.setMaxWait(200);
            try (Connection _ = druid.getConnection(30_000)) {
                assertThatThrownBy(
                                () -> new SqlClient(druid, "The database").start(Optional.empty(), (sql, tables) -> 1))
                        .isInstanceOf(BackendUnreachableException.class)
                        .hasMessageStartingWith("The database has no free connection: all 1 connections of its pool");
                assertThatThrownBy(() -> new XaConnector("north", druid, Duration.ofMillis(50)).start(session -> true))
                        .hasMessageStartingWith("all 1 connections of its pool are in use");
            }
        }
    }

    /** The startup asks for the server's version and the driver's options only to warn of them. */
    @ParameterizedTest
    @ValueSource(strings = {"version()", "PGConnection"})
    void start_succeedsIfAWrapperRejectsAQuestion(String rejected) throws SQLException {
        try (HikariDataSource pool = new HikariDataSource() {
            @Override
            public Connection getConnection() throws SQLException {
                return rejecting(rejected, super.getConnection());
            }
        }) {
            pool.setJdbcUrl(TestDatabase.of(TestDatabase.Kind.POSTGRESQL).url());
            pool.setMaximumPoolSize(1);

            long rows = new SqlClient(pool, "The database")
                    .start(Optional.empty(), (sql, tables) -> sql.one(row -> row.getLong(1), "SELECT count(*) FROM t"));

            assertThat(rows).isOne();
        }
    }

    private static Connection rejecting(String argument, Connection real) {
        return (Connection) Proxy.newProxyInstance(
                Connection.class.getClassLoader(), new Class<?>[] {Connection.class}, (proxy, method, arguments) -> {
                    if (Arrays.toString(arguments).contains(argument)) {
                        throw new SQLException("Not allowed");
                    }
                    return method.invoke(real, arguments);
                });
    }
}
