package io.coordkit.sql;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.coordkit.ConfigurationException;
import io.coordkit.id.sql.SqlWorkerLeases;
import io.coordkit.internal.sql.QualifiedTable;
import io.coordkit.internal.sql.Statements;
import io.coordkit.internal.sql.TableCatalog;
import io.coordkit.testkit.Crowd;
import io.coordkit.testkit.server.MariaDbServer;
import io.coordkit.testkit.server.Servers;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.Collections;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.Callable;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Coordkit's tables are rejected at the start if someone has created or changed them so that results could be wrong.
 */
@Tag("extended")
class ExistingTableTest {
    private static final AtomicInteger databases = new AtomicInteger();
    private static final MariaDbServer SERVER = Servers.shared().mariaDb();
    private static final String TABLE = "coordkit_worker_lease";

    private static Connection mySql() throws SQLException {
        return DriverManager.getConnection(SERVER.createDatabase("existing" + databases.incrementAndGet()));
    }

    private static Connection h2() throws SQLException {
        return DriverManager.getConnection("jdbc:h2:mem:" + UUID.randomUUID());
    }

    private static void run(Connection connection, String... statements) throws SQLException {
        try (Statement statement = connection.createStatement()) {
            for (String sql : statements) {
                statement.execute(sql);
            }
        }
    }

    private static void ensure(Connection connection) throws SQLException {
        Statements sql = Statements.on(connection);
        TableCatalog.of(sql, Optional.empty()).ensure(sql, TABLE, SqlWorkerLeases.class);
    }

    /** Expects a refusal with these texts. Then runs the statement at the end of the message and expects success. */
    private static void assertRefusedUntilCorrected(Connection connection, String... named) throws SQLException {
        assertThatThrownBy(() -> ensure(connection))
                .isInstanceOf(ConfigurationException.class)
                .hasMessageContaining("Table " + TABLE)
                .hasMessageContainingAll(named)
                .satisfies(refusal -> {
                    String remedy = String.valueOf(refusal.getMessage()).split("then run: ", 2)[1];
                    run(connection, remedy.split("; ", -1));
                });
        ensure(connection);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
                    CONVERT TO CHARACTER SET utf8mb4 COLLATE utf8mb4_general_ci | column tag is varchar(128) COLLATE utf8mb4_general_ci
                    MODIFY tag VARCHAR(128) CHARACTER SET latin1 COLLATE latin1_bin NOT NULL | latin1_bin
                    MODIFY tag VARCHAR(50) CHARACTER SET utf8mb4 COLLATE utf8mb4_bin NOT NULL | column tag is varchar(50)
                    MODIFY tag CHAR(128) CHARACTER SET utf8mb4 COLLATE utf8mb4_bin NOT NULL | column tag is char(128)
                    MODIFY reserved_until INT NOT NULL | column reserved_until is int(11)
                    MODIFY reserved_until DOUBLE NOT NULL | column reserved_until is double
                    DROP COLUMN owner | column owner is missing
                    DROP PRIMARY KEY | no unique key has the columns (tag, worker)
                    DROP PRIMARY KEY, ADD PRIMARY KEY (tag) | no unique key has the columns (tag, worker)
                    DROP PRIMARY KEY, ADD PRIMARY KEY (tag(20), worker) | no unique key has the columns (tag, worker)
                    ENGINE = MyISAM | storage engine MyISAM has no transactions
                    """)
    void changeThatCouldGiveWrongResults_isRefused_andTheNamedStatementCorrectsIt(String change, String named)
            throws SQLException {
        try (Connection connection = mySql()) {
            ensure(connection);
            run(connection, "ALTER TABLE " + TABLE + " " + change);

            assertRefusedUntilCorrected(connection, named);
        }
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
                    ALTER COLUMN tag VARCHAR_IGNORECASE(128) NOT NULL | column tag is VARCHAR_IGNORECASE(128)
                    ALTER COLUMN reserved_until INT NOT NULL | column reserved_until is INTEGER
                    DROP PRIMARY KEY | no unique key has the columns (tag, worker)
                    """)
    void changeInH2_isRefused_andTheNamedStatementCorrectsIt(String change, String named) throws SQLException {
        try (Connection connection = h2()) {
            ensure(connection);
            run(connection, "ALTER TABLE " + TABLE + " " + change);

            assertRefusedUntilCorrected(connection, named);
        }
    }

    /** H2 shows a table to other connections before its keys exist. */
    @Test
    void tableInH2_isAccepted_whileAnotherConnectionCreatesIt() throws Exception {
        for (int round = 0; round < 100; round++) {
            String url = "jdbc:h2:mem:" + UUID.randomUUID() + ";DB_CLOSE_DELAY=-1";
            Callable<Boolean> client = () -> {
                try (Connection connection = DriverManager.getConnection(url)) {
                    ensure(connection);
                    return true;
                }
            };
            assertThat(Crowd.run(Collections.nCopies(4, client))).containsOnly(true);
        }
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "ADD COLUMN note VARCHAR(10)",
                "ADD COLUMN note VARCHAR(10) DEFAULT 'x' NOT NULL",
                "MODIFY worker BIGINT NOT NULL",
                "MODIFY worker INT UNSIGNED NOT NULL",
                "MODIFY reserved_until DECIMAL(20) NOT NULL",
                "MODIFY owner VARCHAR(200) CHARACTER SET utf8mb4 COLLATE utf8mb4_bin",
                "ADD KEY (reserved_until)",
                "COMMENT = 'ours'"
            })
    void harmlessChange_isAccepted(String change) throws SQLException {
        try (Connection connection = mySql()) {
            ensure(connection);
            run(connection, "ALTER TABLE " + TABLE + " " + change);

            assertThatCode(() -> ensure(connection)).doesNotThrowAnyException();
        }
    }

    @Test
    void viewOfTheTable_isAccepted() throws SQLException {
        try (Connection connection = mySql()) {
            ensure(connection);
            run(
                    connection,
                    "RENAME TABLE " + TABLE + " TO leases",
                    "CREATE VIEW " + TABLE + " AS SELECT * FROM leases");

            assertThatCode(() -> ensure(connection)).doesNotThrowAnyException();
        }
    }

    @Test
    void tableInADatabaseOfH2ThatIgnoresCase_isRefused() throws SQLException {
        try (Connection connection =
                DriverManager.getConnection("jdbc:h2:mem:" + UUID.randomUUID() + ";IGNORECASE=TRUE")) {
            assertThatThrownBy(() -> ensure(connection))
                    .isInstanceOf(ConfigurationException.class)
                    .hasMessageContainingAll("VARCHAR_IGNORECASE(128)", "ALTER TABLE");
        }
    }

    @Test
    void tableInH2WhoseNameDiffersInOneLetter_isAnotherTable() throws SQLException {
        try (Connection connection = h2()) {
            // JDBC takes the underscores in a name for any letter.
            run(connection, "CREATE TABLE " + TABLE.replace('_', 'X') + " (id INT)");

            assertThatCode(() -> ensure(connection)).doesNotThrowAnyException();
        }
    }

    @Test
    void accountWithoutARight_isRefusedAtOnce_withTheRemedy() throws SQLException {
        String database = "existing" + databases.incrementAndGet();
        String url = SERVER.createDatabase(database);
        String user = "limited" + databases.get();
        try (Connection owner = DriverManager.getConnection(url)) {
            run(owner, "CREATE USER " + user + " IDENTIFIED BY 'pw'", "GRANT SELECT ON " + database + ".* TO " + user);
            String limited = url.replaceFirst("user=[^&]*", "user=" + user + "&password=pw");
            try (Connection connection = DriverManager.getConnection(limited)) {
                assertThatThrownBy(() -> ensure(connection))
                        .isInstanceOf(ConfigurationException.class)
                        .hasMessageContainingAll(
                                "could not be created", "CREATE command denied", "mysql/R__coordkit_id_sql_001.sql");

                ensure(owner);
                assertThatThrownBy(() -> ensure(connection))
                        .isInstanceOf(ConfigurationException.class)
                        .hasMessageContainingAll("cannot be written to", "INSERT command denied", "Grant");

                run(owner, "GRANT INSERT ON " + TABLE + " TO " + user);
                assertThatThrownBy(() -> ensure(connection)).hasMessageContaining("UPDATE command denied");

                run(owner, "GRANT UPDATE ON " + TABLE + " TO " + user);
                assertThatCode(() -> ensure(connection)).doesNotThrowAnyException();
            }
        }
    }

    @Test
    void largestNumber_followsTheColumnsType() throws SQLException {
        try (Connection connection = mySql()) {
            run(
                    connection,
                    "CREATE TABLE t (a INT, b INT UNSIGNED, c BIGINT UNSIGNED, d DECIMAL(5), e SMALLINT, f DOUBLE)");
            Statements sql = Statements.on(connection);
            QualifiedTable table = TableCatalog.of(sql, Optional.empty()).find(sql, "t");

            assertThat(TableCatalog.largest(sql, table, "a")).isEqualTo(Integer.MAX_VALUE);
            assertThat(TableCatalog.largest(sql, table, "b")).isEqualTo(4_294_967_295L);
            assertThat(TableCatalog.largest(sql, table, "c")).isEqualTo(Long.MAX_VALUE);
            assertThat(TableCatalog.largest(sql, table, "d")).isEqualTo(99_999);
            assertThat(TableCatalog.largest(sql, table, "e")).isEqualTo(Short.MAX_VALUE);
            assertThat(TableCatalog.largest(sql, table, "f")).isEqualTo(1L << 53);
        }
    }
}
