package io.coordkit.txn.twophase.postgresql;

import static org.assertj.core.api.Assertions.assertThat;

import io.coordkit.internal.sql.CommitRisk;
import io.coordkit.internal.sql.Dialect;
import io.coordkit.internal.sql.SqlFailureKind;
import io.coordkit.internal.sql.Statements;
import io.coordkit.sql.DatabaseKind;
import io.coordkit.testkit.server.PostgreSqlServer;
import io.coordkit.testkit.server.Servers;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.sql.SQLWarning;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.postgresql.util.PSQLWarning;
import org.postgresql.util.ServerErrorMessage;

/** What a warning or an error of PostgreSQL means does not depend on its text. */
class PostgreSqlMessagesTest {
    private static final Dialect DIALECT = Dialect.of(DatabaseKind.POSTGRESQL);

    /** Test machines have no German locale. {@code MissingStandbyTest} gets the same warning from a server. */
    @Test
    void aCancelledWaitForAStandby_isRecognizedInGerman() throws SQLException {
        SQLWarning german = new PSQLWarning(
                new ServerErrorMessage("SWARNUNG\0C01000\0MWarten abgebrochen\0Fsyncrep.c\0RSyncRepWaitForLSN\0\0"));

        assertThat(DIALECT.isConfirmed(() -> german)).isFalse();
        assertThat(DIALECT.isConfirmed(() -> new SQLWarning(german.getMessage(), german.getSQLState())))
                .as("from a driver that hides the details")
                .isFalse();
    }

    @Test
    void aWarningOfTheApplication_leavesNoDoubt() throws SQLException {
        try (Connection connection = DriverManager.getConnection(
                        Servers.shared().postgreSql().jdbcUrl(""));
                Statement statement = connection.createStatement()) {
            statement.execute("DO $$ BEGIN RAISE WARNING 'no wait for synchronous replication'; END $$");

            assertThat((Throwable) statement.getWarnings()).isNotNull();
            assertThat(DIALECT.isConfirmed(statement::getWarnings)).isTrue();
        }
    }

    @Test
    void aServerThatHidesWarningsAboutItsStandby_isReported() throws SQLException {
        try (PostgreSqlServer server =
                        PostgreSqlServer.start("--synchronous_standby_names=away", "--synchronous_commit=local");
                Connection connection = DriverManager.getConnection(server.jdbcUrl(""))) {
            Statements sql = Statements.on(connection);
            List<String> warnings = new ArrayList<>();
            CommitRisk.warn(DIALECT.checkDurability(sql, "shop"), warnings::add);
            assertThat(warnings).isEmpty();

            sql.execute("SET client_min_messages = error");
            CommitRisk.warn(DIALECT.checkDurability(sql, "shop"), warnings::add);
            assertThat(warnings).singleElement().asString().contains("client_min_messages");
        }
    }

    @Test
    void anErrorThatEndsTheSession_isALostConnection() {
        SQLException timeout = new SQLException("", "25P04");
        SQLException other = new SQLException("", "XX000");
        other.setNextException(new SQLException("", "08006"));

        assertThat(List.of(timeout, other)).map(SqlFailureKind::of).containsOnly(SqlFailureKind.LOST_CONNECTION);
        assertThat(DIALECT.isRefusedCommit(timeout)).isFalse();
    }
}
