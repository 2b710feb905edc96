package io.coordkit.jdbc.internal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.mysql.cj.jdbc.JdbcConnection;
import io.coordkit.internal.framework.ApplicationFramework;
import io.coordkit.internal.sql.Statements;
import io.coordkit.jdbc.internal.runner.UserCodeRunner;
import io.coordkit.testkit.server.Deadlock;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.SQLTransactionRollbackException;
import java.sql.Savepoint;
import java.sql.Statement;
import java.util.Optional;
import javax.sql.DataSource;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A step begins with {@code START TRANSACTION}, while auto-commit stays on. This pool would not repair a connection. */
@Timeout(30)
class StartedTransactionTest {
    private static final String WRITE = "UPDATE t SET n = n + 1";

    private final TestDatabase database = TestDatabase.of(TestDatabase.Kind.MARIADB);
    private final org.apache.tomcat.jdbc.pool.DataSource pool = database.tomcat(1);
    private ApplicationFramework.Use afterCommit = lent -> {};

    StartedTransactionTest() throws SQLException {}

    @AfterEach
    void close() {
        pool.close();
    }

    private void step(ApplicationFramework.Use code) throws SQLException {
        SqlClient client = new SqlClient(pool, "The database");
        client.start(Optional.empty(), (session, tables) -> tables.find(session, "t"));
        UserCodeRunner runner = new UserCodeRunner(client, new ApplicationFramework() {
            @Override
            public void run(DataSource source, Transaction transaction) throws SQLException {
                transaction.onLentConnection(lent -> {
                    transaction.work();
                    transaction.beforeCommit();
                    transaction.allowEnd();
                    lent.commit();
                    afterCommit.run(lent);
                });
            }
        });
        runner.run("step", local -> {
            code.run(local.connection());
            return true;
        });
    }

    private long committedWrites() {
        return database.number("SELECT n FROM t");
    }

    private static boolean hasAutoCommit(Connection connection) throws SQLException {
        return Statements.on(connection).one(row -> row.getBoolean(1), "SELECT @@autocommit");
    }

    @Test
    void plainStep_neverSwitchesAutoCommit_andCommitsAtItsEnd() throws SQLException {
        step(lent -> {
            Statements.on(lent).update(WRITE);
            assertThat(hasAutoCommit(lent)).isTrue();
            assertThat(committedWrites()).isZero();
        });

        assertThat(committedWrites()).isOne();
    }

    @Test
    void writeAfterACaughtDeadlock_isRolledBack() throws SQLException {
        assertCommitsNothing((lent, deadlock) -> {
            try (PreparedStatement earlier = lent.prepareStatement(WRITE)) {
                var _ = deadlock.strike(lent);
                earlier.execute();
            }
        });
    }

    @Test
    void writeThroughAResultSet_afterACaughtDeadlock_isRolledBack() throws SQLException {
        assertCommitsNothing((lent, deadlock) -> {
            try (Statement query = lent.createStatement(ResultSet.TYPE_FORWARD_ONLY, ResultSet.CONCUR_UPDATABLE);
                    ResultSet row = query.executeQuery("SELECT id, n FROM t")) {
                row.next();
                var _ = deadlock.strike(lent);
                row.updateInt("n", 1);
                row.updateRow();
            }
        });
    }

    @Test
    void writeOnTheDriversConnection_afterACaughtDeadlock_isRolledBack() throws SQLException {
        assertCommitsNothing((lent, deadlock) -> {
            Connection driver = lent.unwrap(JdbcConnection.class);
            var _ = deadlock.strike(lent);
            Statements.on(driver).update(WRITE);
        });
    }

    @Test
    void writeAfterTheRollbackOfAProcedure_isRolledBack() throws SQLException {
        database.execute("CREATE PROCEDURE again() BEGIN ROLLBACK; " + WRITE + "; END");

        assertCommitsNothing((lent, deadlock) -> Statements.on(lent).execute("CALL again()"));
    }

    @Test
    void batch_runsWithoutAutoCommit_becauseDriversContinueItAfterADeadlock() throws SQLException {
        step(lent -> {
            try (Statement batch = lent.createStatement()) {
                batch.addBatch("UPDATE t SET n = 1 + @@autocommit");
                batch.executeBatch();
            }
        });

        assertThat(committedWrites()).isOne();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void isolationLevel_canBeSetBeforeTheFirstStatement(boolean inSql) throws SQLException {
        step(lent -> {
            if (inSql) {
                Statements.on(lent).execute("SET TRANSACTION ISOLATION LEVEL READ COMMITTED");
            } else {
                lent.setTransactionIsolation(Connection.TRANSACTION_READ_COMMITTED);
            }
            assertThat(writesSeenBy(lent)).isZero();
            database.execute(WRITE);
            assertThat(writesSeenBy(lent)).isOne();
        });
    }

    private static long writesSeenBy(Connection connection) throws SQLException {
        return Statements.on(connection).one(row -> row.getLong(1), "SELECT n FROM t");
    }

    @Test
    void listenerAfterTheCommit_canReturnToItsSavepoint() throws SQLException {
        afterCommit = lent -> {
            Savepoint before = lent.setSavepoint();
            Statements.on(lent).update(WRITE);
            lent.rollback(before);
        };

        step(lent -> Statements.on(lent).update(WRITE));

        assertThat(committedWrites()).isOne();
    }

    private interface Victim {
        void run(Connection lent, Deadlock deadlock) throws SQLException;
    }

    private void assertCommitsNothing(Victim code) throws SQLException {
        try (Deadlock deadlock = new Deadlock(database.connect())) {
            assertThatThrownBy(() -> step(lent -> code.run(lent, deadlock)))
                    .isInstanceOf(SQLTransactionRollbackException.class);
        }
        assertThat(committedWrites()).isZero();
    }

    @Test
    void writeOfAListenerAfterTheCommit_isCommittedBeforeTheStepEnds() throws SQLException {
        afterCommit = lent -> Statements.on(lent).update(WRITE);

        step(lent -> Statements.on(lent).update(WRITE));

        assertThat(committedWrites()).isEqualTo(2);
    }

    @Test
    void stepThatSwitchesAutoCommitOffInSql_leavesAGoodConnection() throws SQLException {
        step(lent -> Statements.on(lent).execute("SET autocommit = 0"));

        assertNextUserCommits();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void withSeveralHosts_orChainedCommits_autoCommitIsSwitchedOff(boolean chains) throws SQLException {
        if (chains) {
            pool.setInitSQL("SET completion_type = 'CHAIN'");
        } else {
            pool.setUrl(database.url().replaceFirst("//([^/]+)/", "//$1,$1/"));
        }

        step(lent -> assertThat(hasAutoCommit(lent)).isFalse());

        assertNextUserCommits();
    }

    private void assertNextUserCommits() throws SQLException {
        try (Connection next = pool.getConnection()) {
            Statements.on(next).update(WRITE);
            assertThat(committedWrites()).isOne();
        }
    }
}
