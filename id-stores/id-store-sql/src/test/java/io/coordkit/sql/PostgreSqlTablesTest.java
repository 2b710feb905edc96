package io.coordkit.sql;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.coordkit.ConfigurationException;
import io.coordkit.id.sql.SqlWorkerLeases;
import io.coordkit.internal.sql.Statements;
import io.coordkit.internal.sql.TableCatalog;
import io.coordkit.testkit.Crowd;
import io.coordkit.testkit.server.PostgreSqlServer;
import io.coordkit.testkit.server.Servers;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.Collections;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Coordkit's tables on PostgreSQL: how they are created, and which changes to them are rejected at the start. */
@Tag("extended")
class PostgreSqlTablesTest {
    private static final AtomicInteger databases = new AtomicInteger();
    private static final PostgreSqlServer SERVER = Servers.shared().postgreSql();
    private static final String TABLE = "coordkit_worker_lease";

    private static String newDatabase() {
        return SERVER.createDatabase("tables" + databases.incrementAndGet());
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

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
                    ALTER tag TYPE VARCHAR(128) COLLATE "default" | column tag is character varying(128) COLLATE default
                    ALTER tag TYPE VARCHAR(50) COLLATE "C" | column tag is character varying(50)
                    ALTER tag TYPE CHAR(128) COLLATE "C" | column tag is character(128)
                    ALTER reserved_until TYPE INT | column reserved_until is integer
                    DROP COLUMN owner | column owner is missing
                    DROP CONSTRAINT coordkit_worker_lease_pkey | no unique key has the columns (tag, worker)
                    DROP CONSTRAINT coordkit_worker_lease_pkey, ADD PRIMARY KEY (tag) | no unique key has the columns (tag, worker)
                    SET UNLOGGED | UNLOGGED
                    """)
    void changeThatCouldGiveWrongResults_isRefused_andTheNamedStatementCorrectsIt(String change, String named)
            throws SQLException {
        try (Connection connection = DriverManager.getConnection(newDatabase())) {
            ensure(connection);
            run(connection, "ALTER TABLE " + TABLE + " " + change);

            assertThatThrownBy(() -> ensure(connection))
                    .isInstanceOf(ConfigurationException.class)
                    .hasMessageContainingAll("Table " + TABLE, named)
                    .satisfies(refusal ->
                            run(connection, String.valueOf(refusal.getMessage()).split("then run: ", 2)[1]));
            ensure(connection);
        }
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "ALTER TABLE coordkit_worker_lease ADD COLUMN note TEXT",
                "ALTER TABLE coordkit_worker_lease ALTER worker TYPE NUMERIC, ALTER tag TYPE TEXT COLLATE \"POSIX\"",
                "ALTER TABLE coordkit_worker_lease RENAME TO l; CREATE VIEW coordkit_worker_lease AS SELECT * FROM l",
                "CREATE SCHEMA mine; ALTER TABLE coordkit_worker_lease SET SCHEMA mine; SET search_path = public, mine"
            })
    void harmlessChange_isAccepted(String change) throws SQLException {
        try (Connection connection = DriverManager.getConnection(newDatabase())) {
            ensure(connection);
            run(connection, change);

            assertThatCode(() -> ensure(connection)).doesNotThrowAnyException();
        }
    }

    @Test
    void manyProcesses_canCreateTheTableAtTheSameTime() throws Exception {
        String url = newDatabase();
        Callable<Boolean> process = () -> {
            try (Connection connection = DriverManager.getConnection(url)) {
                ensure(connection);
                return connection.getAutoCommit();
            }
        };
        assertThat(Crowd.run(Collections.nCopies(16, process))).containsOnly(true);
    }

    @Test
    void accountWithoutARight_isRefusedAtOnce_withTheRemedy() throws SQLException {
        String url = newDatabase();
        String user = "limited" + databases.get();
        try (Connection owner = DriverManager.getConnection(url)) {
            run(owner, "CREATE USER " + user + " PASSWORD 'pw'", "REVOKE CREATE ON SCHEMA public FROM PUBLIC");
            try (Connection connection = DriverManager.getConnection(url + "&user=" + user + "&password=pw")) {
                assertThatThrownBy(() -> ensure(connection))
                        .isInstanceOf(ConfigurationException.class)
                        .hasMessageContainingAll(
                                "could not be created", "Grant", "postgresql/R__coordkit_id_sql_001.sql");

                ensure(owner);
                run(owner, "GRANT SELECT, INSERT ON " + TABLE + " TO " + user);
                assertThatThrownBy(() -> ensure(connection))
                        .isInstanceOf(ConfigurationException.class)
                        .hasMessageContainingAll("cannot be written to", "Grant");

                run(owner, "GRANT UPDATE ON " + TABLE + " TO " + user);
                assertThatCode(() -> ensure(connection)).doesNotThrowAnyException();
            }
        }
    }

    @Test
    void serverThatAcknowledgesCommitsBeforeItWritesThem_isRefused() throws SQLException {
        try (Connection connection =
                DriverManager.getConnection(newDatabase() + "&options=-c%20synchronous_commit=off")) {
            assertThatThrownBy(() -> CommitDurability.require(connection))
                    .isInstanceOf(ConfigurationException.class)
                    .hasMessageContainingAll("synchronous_commit is off", "ALTER ROLE");
            run(connection, "SET synchronous_commit = on");
            assertThatCode(() -> CommitDurability.require(connection)).doesNotThrowAnyException();
        }
    }
}
