package io.coordkit.txn.twophase.connections;

import static io.coordkit.txn.twophase.TestShop.MAX_WAIT;
import static io.coordkit.txn.twophase.TestShop.insert;
import static io.coordkit.txn.twophase.TestShop.run;
import static io.coordkit.txn.twophase.TestShop.write;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.coordkit.testkit.Patiently;
import io.coordkit.testkit.server.PostgreSqlServer;
import io.coordkit.txn.AbortCause;
import io.coordkit.txn.AbortCode;
import io.coordkit.txn.Outcome;
import io.coordkit.txn.TwoPhase;
import io.coordkit.txn.TwoPhase.TwoPhaseBody;
import io.coordkit.txn.TxnException;
import io.coordkit.txn.core.SqlTxnLog;
import io.coordkit.txn.spi.BranchReply;
import io.coordkit.txn.spi.Operation;
import io.coordkit.txn.twophase.TestShop;
import io.coordkit.txn.twophase.TwoPhaseCoordinator;
import io.coordkit.txn.twophase.TwoPhaseFixture;
import io.coordkit.txn.twophase.XaDatabase;
import io.coordkit.txn.twophase.XaParticipant;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Savepoint;
import java.time.Duration;
import org.assertj.core.api.AbstractThrowableAssert;
import org.jdbi.v3.core.Handle;
import org.jdbi.v3.core.Jdbi;
import org.jdbi.v3.core.statement.UnableToExecuteStatementException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.postgresql.ds.PGSimpleDataSource;

/** A statement or a prepare fails. The body can continue from a savepoint, or the caller learns the real cause. */
class FailedStatementsTest {
    private static final AbortCause TIMED_OUT = AbortCause.of(AbortCode.TIMED_OUT);
    private static final AbortCause REFUSED = new AbortCause(AbortCode.REFUSED, "shop", "");
    private static final String CHANGE = "UPDATE item SET id = id";

    @ParameterizedTest
    @EnumSource
    void savepoints_workInABody_andInAParticipant(TestShop.Kind kind) throws Exception {
        String name = kind == TestShop.Kind.H2 ? "any name" : "any `\" name"; // H2's driver fails on a quote
        try (TestShop shop = new TestShop(kind)) {
            run(shop.coordinator(shop.source(), false), "order", tx -> {
                        Connection connection = tx.connection("shop");
                        write(tx, insert("kept"));
                        Savepoint before = connection.setSavepoint();
                        assertThatThrownBy(() -> write(tx, insert("undone"), insert("kept")))
                                .isInstanceOf(SQLException.class);
                        connection.rollback(before);
                        Savepoint named = connection.setSavepoint(name);
                        write(tx, insert("released"));
                        connection.releaseSavepoint(named);
                        return "done";
                    })
                    .orElseThrow();
            XaParticipant<byte[]> participant =
                    shop.open(TestShop.participant(XaDatabase.of("shop", shop.source()), (db, call, payload) -> {
                        db.execute(insert("step"));
                        db.savepoint("before").execute(insert("undone too"));
                        db.rollbackToSavepoint("before");
                    }));
            assertThat(TestShop.call(participant, "step", Operation.TRY)).isEqualTo(new BranchReply.Done());
            assertThat(TestShop.call(participant, "step", Operation.CONFIRM)).isEqualTo(new BranchReply.Done());

            assertThat(shop.items()).containsExactly("kept", "released", "step");
        }
    }

    @ParameterizedTest
    @EnumSource(names = {"MARIADB", "POSTGRESQL"})
    void aTimeoutInsideAStatement_saysSo_andLeavesTheGidUndecided(TestShop.Kind kind) throws Exception {
        try (TestShop shop = new TestShop(kind);
                Handle report = Jdbi.open(shop.url())) {
            TwoPhase coordinator = shop.coordinator(shop.source(), false);
            run(coordinator, "insert", tx -> write(tx, insert("locked"))).orElseThrow();
            report.begin().execute(CHANGE);
            RuntimeException own = new IllegalStateException("of the application");

            timeOut(coordinator, "jdbc", tx -> write(tx, CHANGE))
                    .isExactlyInstanceOf(TxnException.class)
                    .hasMessageStartingWith("Transaction 'jdbc' has run out of time");
            timeOut(coordinator, "jdbi", tx -> XaDatabase.jdbi(tx, "shop").withHandle(db -> db.execute(CHANGE)))
                    .isExactlyInstanceOf(UnableToExecuteStatementException.class)
                    .hasMessageStartingWith("Transaction 'jdbi' has run out of time")
                    .hasCauseInstanceOf(SQLException.class);
            timeOut(coordinator, "own", tx -> {
                        try {
                            return write(tx, CHANGE);
                        } catch (SQLException e) {
                            throw own;
                        }
                    })
                    .isSameAs(own);
            report.rollback();

            assertThatThrownBy(() -> run(coordinator, "jdbi", tx -> write(tx, insert("locked"))))
                    .hasMessageNotContaining("out of time");
            assertThat(coordinator.abortCause("jdbi")).as("after another run").isEmpty();
            TwoPhase other = shop.coordinator(shop.source(), false);
            run(other, "jdbc", tx -> write(tx, CHANGE)).orElseThrow();
            assertThat(coordinator.abortCause("jdbc"))
                    .as("after a commit elsewhere")
                    .isEmpty();
        }
    }

    private static AbstractThrowableAssert<?, ?> timeOut(TwoPhase coordinator, String gid, TwoPhaseBody<?> body)
            throws InterruptedException {
        // Each timeout closes the connection, and a login can take longer than the next timeout.
        run(coordinator, "connect-" + gid, tx -> write(tx, "SELECT 1")).orElseThrow();
        AbstractThrowableAssert<?, ?> thrown = assertThatThrownBy(
                () -> coordinator.begin(gid).timeout(Duration.ofSeconds(2)).run(body));
        assertThat(coordinator.outcome(gid)).isEmpty();
        assertThat(coordinator.abortCause(gid)).contains(TIMED_OUT);
        return thrown;
    }

    /** The branch fails in another place if the body has noticed the loss, or if its database has the log. */
    @ParameterizedTest
    @CsvSource({"MARIADB, false", "POSTGRESQL, false", "POSTGRESQL, true"})
    void aConnectionThatIsLostBeforeThePrepare_isNamedInTheReason(TestShop.Kind kind, boolean hasLog) throws Exception {
        try (TestShop shop = new TestShop(kind)) {
            TwoPhaseCoordinator.Builder builder = shop.builder(XaDatabase.of("shop", shop.source()), false);
            if (hasLog) {
                PGSimpleDataSource log = new PGSimpleDataSource();
                log.setUrl(shop.url());
                builder.log(SqlTxnLog.using(log));
            }
            TwoPhase coordinator = shop.open(builder);
            for (boolean bodyNotices : new boolean[] {false, true}) {
                String gid = "noticed-" + bodyNotices;
                Outcome<String> outcome = run(coordinator, gid, tx -> {
                    write(tx, insert("a"));
                    kill(shop, kind, TwoPhaseFixture.number(tx.connection("shop")));
                    if (bodyNotices) {
                        assertThatThrownBy(() -> write(tx, CHANGE)).isInstanceOf(SQLException.class);
                    }
                    return "done";
                });

                assertThat(outcome).asString().containsPattern("Aborted.*the connection to .* was lost");
                assertThat(coordinator.abortCause(gid)).contains(REFUSED);
            }
        }
    }

    private static void kill(TestShop shop, TestShop.Kind kind, long session) {
        if (kind == TestShop.Kind.MARIADB) {
            shop.execute("KILL " + session);
        }
        String remaining = kind == TestShop.Kind.MARIADB
                ? "SELECT id FROM information_schema.processlist WHERE id = "
                : "SELECT pg_terminate_backend(pid) FROM pg_stat_activity WHERE pid = ";
        Patiently.await(
                "the session ends",
                MAX_WAIT,
                () -> shop.query(remaining + session).isEmpty());
    }

    @Test
    void tooManyPreparedTransactions_areNamedInTheReason() throws Exception {
        try (PostgreSqlServer server = PostgreSqlServer.start("--max_prepared_transactions=1");
                TestShop shop = new TestShop(server::createDatabase)) {
            TwoPhase coordinator = shop.coordinator(shop.source(), false);
            shop.execute("BEGIN", "PREPARE TRANSACTION 'of another application'");

            assertThat(run(coordinator, "order", tx -> write(tx, insert("a"))))
                    .asString()
                    .contains("Aborted", "its server has reached max_prepared_transactions");
            assertThat(coordinator.abortCause("order")).contains(REFUSED);
        }
    }
}
