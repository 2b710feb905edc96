package io.coordkit.jdbc.internal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.zaxxer.hikari.HikariDataSource;
import io.coordkit.BackendUnreachableException;
import io.coordkit.jdbc.internal.TestDatabase.Kind;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** A component may open at its first use, when the pool still has connections from before a restart of the database. */
@Tag("slow")
class StartAfterLostConnectionTest {
    private static final SqlClient.Start<Long> COUNT =
            (session, tables) -> session.one(row -> row.getLong(1), "SELECT count(*) FROM t");

    /** Lets the server end the connection that the executor gets. */
    private static void endConnection(SqlExecutor executor, TestDatabase database, Kind kind) throws SQLException {
        boolean isMariaDb = kind == Kind.MARIADB;
        long id = executor.once(sql ->
                sql.one(row -> row.getLong(1), isMariaDb ? "SELECT connection_id()" : "SELECT pg_backend_pid()"));
        database.execute(isMariaDb ? "KILL " + id : "SELECT pg_terminate_backend(" + id + ", 20000)");
    }

    @ParameterizedTest
    @EnumSource(names = {"POSTGRESQL", "MARIADB"})
    void deadSpareConnection_isReplaced(Kind kind) throws SQLException {
        TestDatabase database = TestDatabase.of(kind);
        try (HikariDataSource pool = database.hikari(5)) {
            SqlExecutor otherPart = TestDatabase.executor(pool);
            for (int i = 0; i < 4; i++) {
                pool.getConnection(); // closed with the pool
            }
            endConnection(otherPart, database, kind);

            assertThat(new SqlClient(pool, "The database").start(Optional.empty(), COUNT))
                    .isEqualTo(1);
        }
    }

    @ParameterizedTest
    @EnumSource(names = {"POSTGRESQL", "MARIADB"})
    void deadConnectionOfThePool_isReplaced(Kind kind) throws SQLException {
        TestDatabase database = TestDatabase.of(kind);
        try (HikariDataSource pool = database.hikari(1)) {
            SqlExecutor otherPart = TestDatabase.executor(pool);

            endConnection(otherPart, database, kind);
            assertThat(new SqlClient(pool, "The database").start(Optional.empty(), COUNT))
                    .isEqualTo(1);

            endConnection(otherPart, database, kind);
            assertThat(new SqlClient(pool, "The database").inspect(Optional.empty(), COUNT))
                    .isEqualTo(1);
        }
    }

    @Test
    void databaseThatGivesNoConnection_isAskedOnce() {
        AtomicInteger calls = new AtomicInteger();
        try (HikariDataSource pool = new HikariDataSource() {
            @Override
            public Connection getConnection() throws SQLException {
                calls.incrementAndGet();
                throw new SQLException("Connection refused", "08001");
            }
        }) {
            assertThatThrownBy(() -> new SqlClient(pool, "The database").start(Optional.empty(), COUNT))
                    .isInstanceOf(BackendUnreachableException.class);
        }
        assertThat(calls).hasValue(1);
    }
}
