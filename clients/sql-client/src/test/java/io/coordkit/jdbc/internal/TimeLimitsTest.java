package io.coordkit.jdbc.internal;

import static io.coordkit.jdbc.internal.TestDatabase.executor;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.zaxxer.hikari.HikariDataSource;
import io.coordkit.BackendUnreachableException;
import io.coordkit.internal.sql.SqlFailureKind;
import io.coordkit.internal.sql.Statements;
import io.coordkit.jdbc.internal.TestDatabase.Kind;
import io.coordkit.jdbc.internal.pool.ConnectionUse;
import io.coordkit.jdbc.internal.timeout.StatementTimeouts;
import io.coordkit.testkit.Patiently;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class TimeLimitsTest {
    private static final String WRITE = "UPDATE t SET n = n + 1 WHERE id = ?";

    private static Connection lockingTheRow(TestDatabase database) throws SQLException {
        Connection operator = database.connect();
        operator.setAutoCommit(false);
        Statements.on(operator).update(WRITE, 1);
        return operator;
    }

    @ParameterizedTest
    @EnumSource(names = {"POSTGRESQL", "MARIADB"})
    void statementWithoutAnAnswer_isEndedOnTheServer(Kind kind) throws Exception {
        TestDatabase database = TestDatabase.of(kind);
        String running = kind == Kind.POSTGRESQL
                ? "SELECT count(*) FROM pg_stat_activity WHERE datname = current_database() AND wait_event_type = 'Lock'"
                : "SELECT count(*) FROM information_schema.processlist WHERE db = DATABASE() AND info LIKE '%UPDATE t%' AND id <> CONNECTION_ID()";
        try (HikariDataSource pool = database.hikari(2);
                Connection operator = lockingTheRow(database)) {
            SqlExecutor executor =
                    executor(pool, ConnectionUse.STATEMENTS, StatementTimeouts.atMost(Duration.ofSeconds(5)));

            assertThatThrownBy(() -> executor.call(SqlRetryPolicy.NEVER, sql -> sql.update(WRITE, 1)))
                    .isInstanceOf(BackendUnreachableException.class)
                    .hasMessageContainingAll("The database failed", "cancelled", "locked rows");

            Patiently.await("the statement has ended", Duration.ofSeconds(20), () -> database.number(running) == 0);
            operator.rollback();
            executor.call(SqlRetryPolicy.NEVER, sql -> sql.update(WRITE, 1));
            assertThat(database.number("SELECT n FROM t")).isEqualTo(1);
        }
    }

    @Test
    void queryTimeoutOfTheApplication_replacesTheDefaultLimit_forItsStatement() throws SQLException {
        try (HikariDataSource pool = TestDatabase.of(Kind.POSTGRESQL).hikari(1)) {
            SqlExecutor executor =
                    executor(pool, ConnectionUse.USER_CODE, StatementTimeouts.unlessSet(Duration.ofSeconds(2)));

            int limitAfterwards = executor.once(session -> {
                try (Statement slow = session.connection().createStatement()) {
                    session.runForUser(slow, Duration.ofMinutes(1), () -> slow.execute("SELECT pg_sleep(3)"));
                    return session.connection().getNetworkTimeout();
                }
            });

            assertThat(limitAfterwards).isEqualTo(2_000);
        }
    }

    /** Runs often enough that PostgreSQL's driver has prepared the statement on the server. */
    @ParameterizedTest
    @EnumSource(names = {"POSTGRESQL", "MARIADB"})
    void shortWaitForALockedRow_appliesOnlyToItsStatements(Kind kind) throws SQLException {
        TestDatabase database = TestDatabase.of(kind);
        try (HikariDataSource pool = database.hikari(1)) {
            SqlExecutor executor = executor(pool);
            SqlExecutor.Work<Integer> lockWait =
                    sql -> sql.dialect().lockWait(sql).orElseThrow().seconds();
            SqlExecutor.Work<Integer> brief =
                    sql -> sql.waitingAtMost(Duration.ofSeconds(1), () -> sql.update(WRITE, 1));
            int before = executor.once(lockWait);
            for (int i = 0; i < 8; i++) {
                assertThat(executor.once(brief)).isEqualTo(1);
            }

            try (Connection operator = lockingTheRow(database)) {
                assertThatThrownBy(() -> executor.once(brief))
                        .extracting(SqlFailureKind::of)
                        .isEqualTo(SqlFailureKind.LOCK_TIMEOUT);
                operator.rollback();
            }

            assertThat(executor.once(lockWait)).isEqualTo(before);
        }
    }

    @Test
    void serializationFailure_isRepeated() throws SQLException {
        TestDatabase database = TestDatabase.of(Kind.POSTGRESQL);
        try (HikariDataSource pool = database.hikari(1)) {
            pool.setTransactionIsolation("TRANSACTION_SERIALIZABLE");
            AtomicInteger attempts = new AtomicInteger();

            executor(pool)
                    .call(
                            SqlRetryPolicy.afterContention(Duration.ofMinutes(1)),
                            sql -> sql.inTransaction(() -> {
                                sql.execute("SELECT n FROM t");
                                if (attempts.incrementAndGet() == 1) {
                                    database.execute("UPDATE t SET n = 10");
                                }
                                return sql.update(WRITE, 1);
                            }));

            assertThat(attempts).hasValue(2);
            assertThat(database.number("SELECT n FROM t")).isEqualTo(11);
        }
    }
}
