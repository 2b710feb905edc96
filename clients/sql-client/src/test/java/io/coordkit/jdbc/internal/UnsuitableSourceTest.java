package io.coordkit.jdbc.internal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.alibaba.druid.sql.SQLUtils;
import com.zaxxer.hikari.HikariDataSource;
import io.coordkit.ConfigurationException;
import java.lang.reflect.Proxy;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.Arrays;
import java.util.Objects;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Some data sources parse each statement, and fail with an unchecked exception if they do not know it. */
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
