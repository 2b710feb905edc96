package io.coordkit.jdbc.internal;

import static io.coordkit.jdbc.internal.TestDatabase.executor;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.zaxxer.hikari.HikariDataSource;
import io.coordkit.internal.framework.ApplicationFramework;
import io.coordkit.internal.sql.QualifiedTable;
import io.coordkit.internal.sql.Statements;
import io.coordkit.jdbc.internal.TestDatabase.Kind;
import io.coordkit.jdbc.internal.runner.UserCodeRunner;
import io.coordkit.jdbc.internal.source.DriverLogin;
import io.coordkit.jdbc.internal.source.OwnPool;
import io.coordkit.jdbc.internal.source.UrlSource;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.postgresql.ds.PGSimpleDataSource;

/** A connection may come in any state, and goes back as it came. */
class ConnectionStateTest {
    private static final SqlExecutor.Work<Integer> WRITE = sql -> sql.update("UPDATE t SET n = n + 1 WHERE id = 1");

    @ParameterizedTest
    @EnumSource
    void abandonedTransaction_isRolledBack_andOurWriteIsCommitted(Kind kind) throws SQLException {
        TestDatabase database = TestDatabase.of(kind);
        var pool = database.tomcat(1);
        try {
            SqlExecutor executor = executor(pool);
            try (Connection last = pool.getConnection()) {
                last.setAutoCommit(false);
                Statements.on(last).execute("INSERT INTO t VALUES (2, 100)");
            }

            executor.call(SqlRetryPolicy.NEVER, WRITE);

            assertThat(database.number("SELECT SUM(n) FROM t")).isEqualTo(1);
            try (Connection next = pool.getConnection()) {
                assertThat(next.getAutoCommit()).isFalse();
                assertThat(next.getNetworkTimeout()).isZero();
            }
        } finally {
            pool.close();
        }
    }

    @ParameterizedTest
    @EnumSource(names = {"POSTGRESQL", "MARIADB"})
    void connectionThatWasLeftReadOnly_writes_andStaysReadOnly(Kind kind) throws SQLException {
        TestDatabase database = TestDatabase.of(kind);
        var pool = database.tomcat(1);
        try {
            SqlExecutor executor = executor(pool);
            try (Connection last = pool.getConnection()) {
                last.setReadOnly(true);
            }

            executor.call(SqlRetryPolicy.NEVER, session -> session.inTransaction(() -> WRITE.run(session)));

            assertThat(database.number("SELECT n FROM t")).isEqualTo(1);
            try (Connection next = pool.getConnection()) {
                assertThat(next.isReadOnly()).isTrue();
                assertThat(next.getAutoCommit()).isTrue();
            }
        } finally {
            pool.close();
        }
    }

    @Test
    void lostConnectionOfAnotherDatabase_leavesThisOneInUse() throws SQLException {
        try (HikariDataSource pool = TestDatabase.of(Kind.POSTGRESQL).hikari(1)) {
            SqlExecutor executor = executor(pool);
            SqlExecutor.Work<Integer> process = sql -> sql.one(row -> row.getInt(1), "SELECT pg_backend_pid()");
            int before = executor.once(process);

            assertThatThrownBy(() -> executor.once(session -> {
                        throw new SQLException("the other database is down", "08001");
                    }))
                    .hasMessage("the other database is down");

            assertThat(executor.once(process)).isEqualTo(before);
        }
    }

    /** HikariCP sets the schema in a transaction that it leaves open. */
    @Test
    void schemaOfAPoolWithoutAutoCommit_staysOnTheConnection() throws SQLException {
        TestDatabase database = TestDatabase.of(Kind.POSTGRESQL);
        database.execute("CREATE SCHEMA shop");
        try (HikariDataSource pool = database.hikari(1)) {
            pool.setAutoCommit(false);
            pool.setSchema("shop");

            String schema = executor(pool)
                    .call(SqlRetryPolicy.NEVER, sql -> sql.one(row -> row.getString(1), "SELECT current_schema"));

            assertThat(schema).isEqualTo("shop");
            try (Connection next = pool.getConnection()) {
                assertThat(next.getSchema()).isEqualTo("shop");
            }
        }
    }

    @Test
    void schemaThatThePoolHasLostByARollback_isUsedForTheTables() throws SQLException {
        TestDatabase database = TestDatabase.of(Kind.POSTGRESQL);
        database.execute("CREATE SCHEMA shop");
        try (HikariDataSource pool = database.hikari(1)) {
            pool.setAutoCommit(false);
            pool.setSchema("shop");
            try (Connection first = pool.getConnection()) {
                first.rollback();
            }

            QualifiedTable table = new SqlClient(pool, "The database")
                    .start(Optional.empty(), (session, tables) -> tables.find(session, "t"));

            assertThat(table.schema()).isEqualTo("shop");
        }
    }

    @Test
    void applicationsDataSource_isNeverCalledOnTheCallersThread() throws SQLException {
        TestDatabase database = TestDatabase.of(Kind.H2);
        List<Thread> borrowers = new ArrayList<>();
        SqlExecutor executor = executor(new PGSimpleDataSource() {
            @Override
            public Connection getConnection() throws SQLException {
                borrowers.add(Thread.currentThread());
                return database.connect();
            }
        });

        executor.call(SqlRetryPolicy.NEVER, WRITE);

        assertThat(borrowers).hasSize(2).doesNotContain(Thread.currentThread());
    }

    @Test
    void actions_runAfterTheEndOfTheirTransaction_whenTheConnectionIsBack() throws SQLException {
        TestDatabase database = TestDatabase.of(Kind.H2);
        try (HikariDataSource pool = database.hikari(1)) {
            SqlExecutor executor = executor(pool);
            List<String> seen = new ArrayList<>();
            UserCodeRunner runner =
                    new UserCodeRunner(new SqlClient(pool, "The database"), ApplicationFramework.onClassPath());
            UserCodeRunner.Work<Integer> work = local -> {
                local.afterCommit(() -> seen.add("committed " + executor.call(SqlRetryPolicy.NEVER, WRITE)));
                local.afterRollback(() -> seen.add("rolled back"));
                return WRITE.run((SqlSession) local.sql());
            };

            runner.run("good", work);
            assertThatThrownBy(() -> runner.run(
                            "bad", local -> work.run(local) + local.sql().update("no statement")))
                    .isInstanceOf(SQLException.class);

            assertThat(seen).containsExactly("committed 1", "rolled back");
            assertThat(database.number("SELECT n FROM t")).isEqualTo(2);
        }
    }

    @Test
    void ownPool_replacesConnectionsThatRefuseWrites_andLeavesTheLoginTimeoutOfTheJvm() throws SQLException {
        TestDatabase database = TestDatabase.of(Kind.POSTGRESQL);
        Duration limit = Duration.ofSeconds(17);
        int loginTimeout = DriverManager.getLoginTimeout();
        try (OwnPool pool = OwnPool.open(
                new UrlSource(database.url(), DriverLogin.NONE, limit, limit), "test", 2, limit, "The database")) {
            SqlExecutor executor = executor(pool);
            try (Connection one = pool.getConnection();
                    Connection two = pool.getConnection()) {
                Statements.on(one).execute("SET default_transaction_read_only = on");
                Statements.on(two).execute("SET default_transaction_read_only = on");
            }

            assertThat(executor.call(SqlRetryPolicy.NEVER, WRITE)).isEqualTo(1);
        }
        assertThat(DriverManager.getLoginTimeout()).isEqualTo(loginTimeout);
    }
}
