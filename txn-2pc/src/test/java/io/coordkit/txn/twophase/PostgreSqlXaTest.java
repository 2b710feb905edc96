package io.coordkit.txn.twophase;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.coordkit.ConfigurationException;
import io.coordkit.testkit.server.PostgreSqlServer;
import io.coordkit.txn.Outcome;
import io.coordkit.txn.TwoPhase;
import io.coordkit.txn.TwoPhaseTransaction;
import io.coordkit.txn.core.SqlTxnLog;
import io.coordkit.txn.twophase.internal.database.OpenDatabase;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Savepoint;
import java.sql.Statement;
import java.util.UUID;
import org.h2.jdbcx.JdbcConnectionPool;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * What is special about XA on PostgreSQL, and a few faults. {@link PostgreSqlTwoPhaseTest} runs the contract, and
 * {@link PostgreSqlTwoPhaseCrashTest} many more faults.
 */
@Tag("extended")
class PostgreSqlXaTest extends CrashCases {
    @BeforeAll
    static void start() throws SQLException {
        TwoPhaseCrashCases.startOn(PostgreSqlServer.start(), PostgreSqlServer.start());
    }

    @Test
    void whenAServerIsKilledAfterACall_itIsAllOrNothing() throws Exception {
        TwoPhaseCrashCases.wheneverAServerSuffers(CrashCases::kill, 2, true);
    }

    /** PostgreSQL would answer the prepare or the commit with success, and roll back. */
    @ParameterizedTest
    @ValueSource(ints = {1, 2})
    void aBodyThatSwallowsAFailure_isAborted_unlessItReturnsToASavepoint(int branches) throws Exception {
        JdbcConnectionPool log =
                JdbcConnectionPool.create("jdbc:h2:mem:" + UUID.randomUUID() + ";WRITE_DELAY=0", "sa", "");
        try (TwoPhase coordinator = TwoPhaseCoordinator.builder()
                .log(SqlTxnLog.using(log))
                .onePhase()
                .database(CrashDatabases.database(0, databases().source(0)))
                .database(CrashDatabases.database(1, databases().source(1)))
                .open()) {
            for (boolean withSavepoint : new boolean[] {false, true}) {
                String gid = "swallowed-" + UUID.randomUUID();
                Outcome<String> outcome = coordinator.begin(gid).run(tx -> writeTwice(tx, branches, withSavepoint));
                assertThat(outcome).isInstanceOf(withSavepoint ? Outcome.Committed.class : Outcome.Aborted.class);
                assertThat(coordinator.resolve(gid).state().isCommit()).isEqualTo(withSavepoint);
                assertThat(coordinator.begin(gid).run(tx -> writeAgain(tx, branches)))
                        .as("the first outcome")
                        .isInstanceOf(outcome.getClass());
            }
        } finally {
            log.dispose();
        }
    }

    /** Inserts a row into each database, and tries to insert the last one again. */
    private static String writeTwice(TwoPhaseTransaction tx, int branches, boolean withSavepoint) throws SQLException {
        String insert = "INSERT INTO item VALUES ('" + tx.gid() + "')";
        for (int i = 0; i < branches; i++) {
            execute(tx.connection("db" + i), insert);
        }
        Connection last = tx.connection("db" + (branches - 1));
        Savepoint before = withSavepoint ? last.setSavepoint() : null;
        try {
            execute(last, insert);
        } catch (SQLException duplicateKey) {
            if (before != null) {
                last.rollback(before);
            }
        }
        return "done";
    }

    /** Swallows the failures because of duplicate keys. */
    private static String writeAgain(TwoPhaseTransaction tx, int branches) throws SQLException {
        for (int i = 0; i < branches; i++) {
            Connection connection = tx.connection("db" + i);
            try {
                execute(connection, "INSERT INTO item VALUES ('" + tx.gid() + "')");
            } catch (SQLException duplicateKey) {
                // The code continues as if nothing had happened.
            }
        }
        return "again";
    }

    private static void execute(Connection connection, String sql) throws SQLException {
        try (Statement statement = connection.createStatement()) {
            statement.execute(sql);
        }
    }

    @Test
    void aServerWithoutPreparedTransactions_isRefusedAtTheStart() {
        try (PostgreSqlServer server = PostgreSqlServer.start("--max_prepared_transactions=0")) {
            XaDatabase shop = XaDatabase.of("shop", XaSources.of(server.createDatabase("shop")));
            assertThatThrownBy(() -> OpenDatabase.open(shop, "default"))
                    .isInstanceOf(ConfigurationException.class)
                    .hasMessageContainingAll("'shop'", "max_prepared_transactions", "restart");
        }
    }
}
