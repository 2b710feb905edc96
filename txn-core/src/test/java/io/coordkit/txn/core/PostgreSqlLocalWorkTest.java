package io.coordkit.txn.core;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.coordkit.testkit.Patiently;
import io.coordkit.testkit.server.Servers;
import io.coordkit.testkit.server.UrlDataSource;
import io.coordkit.txn.TxnState;
import io.coordkit.txn.spi.TransactionalLog.Work;
import io.coordkit.txn.spi.TransactionalLog.WorkFailedException;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Savepoint;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import javax.sql.DataSource;
import org.jdbi.v3.core.Jdbi;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("extended")
class PostgreSqlLocalWorkTest extends LocalWorkContract {
    /** The driver must use CALL for procedures. The server looks for deadlocks soon, because the tests cause some. */
    private final DataSource dataSource =
            new UrlDataSource(Servers.shared().postgreSql().createDatabase("local_work")
                    + "&escapeSyntaxCallMode=callIfNoReturn&options=-c%20deadlock_timeout=50ms");

    @Override
    DataSource database() {
        return dataSource;
    }

    @Override
    List<String> committing() {
        return List.of(
                "COMMIT",
                "END",
                " /* why /* and how */ */ -- and\n commit",
                "SELECT 1; COMMIT",
                "SELECT E'\\''; COMMIT; --'",
                "SELECT $a$ $ $$ ' $a$; COMMIT",
                "-- why\rCOMMIT",
                "SELECT $\u00fc$'$\u00fc$; COMMIT; --'",
                "COMMIT AND CHAIN");
    }

    @Override
    List<String> harmless() {
        return List.of(
                "CREATE TABLE IF NOT EXISTS scratch (id INT)",
                "CREATE TABLE IF NOT EXISTS scratch (id INT); TRUNCATE TABLE scratch; ALTER TABLE scratch ADD b INT",
                "DROP TABLE IF EXISTS scratch",
                "INSERT INTO orders VALUES ('; COMMIT; ' || gen_random_uuid(), 1)",
                "DO $$ BEGIN PERFORM 1; END $$",
                "DO $do$ BEGIN PERFORM '$$; COMMIT'; END; $do$",
                "SELECT E'it\\'s; COMMIT'",
                "/* a /* b */; COMMIT */ SELECT 1",
                "SAVEPOINT a; ROLLBACK TO SAVEPOINT a; ROLLBACK WORK TO a",
                "CREATE OR REPLACE FUNCTION one() RETURNS INT BEGIN ATOMIC SELECT CASE WHEN true THEN 1 END; END",
                "SET LOCAL work_mem = '8MB'",
                "(SELECT 1)");
    }

    @Override
    void createProcedures(Jdbi database) {
        database.useHandle(handle -> {
            handle.execute("CREATE OR REPLACE PROCEDURE commits() LANGUAGE plpgsql AS 'BEGIN COMMIT; END'");
            handle.execute("CREATE OR REPLACE PROCEDURE counts() LANGUAGE sql AS 'SELECT 1'");
        });
    }

    /** The server itself does not let the procedure commit. */
    @Override
    String refusalOfProcedure() {
        return "invalid transaction termination";
    }

    @Override
    void kill(Connection connection) throws SQLException {
        try (Statement statement = connection.createStatement();
                ResultSet id = statement.executeQuery("SELECT pg_backend_pid()")) {
            id.next();
            long victim = id.getLong(1);
            Jdbi.create(dataSource)
                    .useHandle(handle -> handle.select("SELECT pg_terminate_backend(?)", (int) victim)
                            .mapTo(Boolean.class)
                            .one());
        }
    }

    private Work orderingTwice(boolean withSavepoint) {
        return connection -> {
            ordering(gid).run(connection);
            Savepoint before = withSavepoint ? connection.setSavepoint() : null;
            try {
                ordering(gid).run(connection);
            } catch (SQLException duplicateKey) {
                if (before != null) {
                    connection.rollback(before);
                }
            }
        };
    }

    /** PostgreSQL would answer the commit with success, and roll back. */
    @Test
    void workThatSwallowsAFailure_isNotTakenForCommitted() {
        assertThatThrownBy(() -> log.decide(commit(gid), orderingTwice(false)))
                .isInstanceOf(WorkFailedException.class)
                .hasStackTraceContaining("duplicate key")
                .hasStackTraceContaining("savepoint");
        assertThat(orders(gid)).isZero();
        assertThat(log.find(gid)).isEmpty();
    }

    @Test
    void workThatReturnsToASavepoint_isCommitted() {
        assertThat(log.decide(commit(gid), orderingTwice(true)).state()).isEqualTo(TxnState.COMMITTING);
        assertThat(orders(gid)).isEqualTo(1);
    }

    @Test
    void workThatViolatesADeferredConstraint_hasFailed() {
        Jdbi.create(dataSource)
                .useHandle(handle -> handle.execute("DROP TABLE IF EXISTS node; CREATE TABLE node (id INT PRIMARY KEY,"
                        + " place INT UNIQUE DEFERRABLE INITIALLY DEFERRED,"
                        + " next INT REFERENCES node DEFERRABLE INITIALLY DEFERRED)"));
        for (String wrong : List.of("(1, 1, NULL), (2, 1, NULL)", "(1, 1, 2)")) {
            assertThatThrownBy(() -> log.decide(
                            commit(gid), connection -> execute(connection, "INSERT INTO node VALUES " + wrong)))
                    .as(wrong)
                    .isInstanceOf(WorkFailedException.class)
                    .hasStackTraceContaining("deferred constraints");
            assertThat(log.find(gid)).isEmpty();
        }
        log.decide(commit(gid), connection -> {
            execute(connection, "INSERT INTO node VALUES (1, 1, 2)");
            execute(connection, "INSERT INTO node VALUES (2, 2, NULL)");
        });
        assertThat(log.find(gid).orElseThrow().state()).isEqualTo(TxnState.COMMITTING);
    }

    /** Before PostgreSQL 17, there is only the limit for idle transactions. */
    @Test
    void workThatPassesATimeLimitOfTheServer_runsOnce_andItsFailureNamesTheLimit() {
        String limit = firstOf("SELECT name FROM pg_settings WHERE name = 'transaction_timeout'")
                .orElse("idle_in_transaction_session_timeout");
        String session = "SELECT pid FROM pg_stat_activity WHERE application_name = '" + gid + "'";
        AtomicInteger runs = new AtomicInteger();

        assertThatThrownBy(() -> log.decide(commit(gid), connection -> {
                    runs.incrementAndGet();
                    ordering(gid).run(connection);
                    execute(connection, "SET LOCAL application_name = '" + gid + "'; SET LOCAL " + limit + " = '1s'");
                    Patiently.await(
                            "the server ends the session",
                            Duration.ofMinutes(1),
                            () -> firstOf(session).isEmpty());
                }))
                .isInstanceOf(WorkFailedException.class)
                .hasStackTraceContaining("its " + limit + " had passed");
        assertThat(runs).hasValue(1);
        assertThat(orders(gid)).isZero();
    }

    private Optional<String> firstOf(String query) {
        return Jdbi.create(dataSource)
                .withHandle(handle -> handle.select(query).mapTo(String.class).findFirst());
    }

    /** A client whose machine has died sends nothing more, and would keep its locks for hours. */
    @Test
    void theServerEndsSilentWork_afterAMinute() {
        List<String> limit = new ArrayList<>();
        log.decide(commit(gid), connection -> {
            try (Statement statement = connection.createStatement();
                    ResultSet rows = statement.executeQuery("SHOW idle_in_transaction_session_timeout")) {
                rows.next();
                limit.add(rows.getString(1));
            }
        });
        assertThat(limit).containsExactly("1min");
    }
}
