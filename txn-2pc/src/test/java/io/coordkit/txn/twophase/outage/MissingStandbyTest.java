package io.coordkit.txn.twophase.outage;

import static io.coordkit.txn.twophase.TestShop.MAX_WAIT;
import static io.coordkit.txn.twophase.TestShop.assertAborted;
import static io.coordkit.txn.twophase.TestShop.call;
import static io.coordkit.txn.twophase.TestShop.insert;
import static io.coordkit.txn.twophase.TestShop.run;
import static io.coordkit.txn.twophase.TestShop.write;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.coordkit.testkit.Patiently;
import io.coordkit.testkit.server.PostgreSqlServer;
import io.coordkit.txn.Outcome;
import io.coordkit.txn.TwoPhase;
import io.coordkit.txn.TxnException;
import io.coordkit.txn.TxnState;
import io.coordkit.txn.core.SqlTxnLog;
import io.coordkit.txn.spi.BranchCall;
import io.coordkit.txn.spi.BranchReply;
import io.coordkit.txn.spi.Decision;
import io.coordkit.txn.spi.Operation;
import io.coordkit.txn.spi.TxnLog;
import io.coordkit.txn.spi.TxnProposal;
import io.coordkit.txn.twophase.TestShop;
import io.coordkit.txn.twophase.XaDatabase;
import io.coordkit.txn.twophase.XaParticipant;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.jdbi.v3.core.Jdbi;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.postgresql.ds.PGSimpleDataSource;

/**
 * PostgreSQL waits for a standby that is down, and each such wait is cancelled. The server then reports success and shows
 * the write, although a failover would undo it.
 */
@Timeout(120)
class MissingStandbyTest {
    private final PostgreSqlServer server = PostgreSqlServer.start();
    private final TestShop shop = new TestShop(server::createDatabase);
    private final ScheduledExecutorService operator = Executors.newSingleThreadScheduledExecutor();

    @AfterEach
    void close() {
        operator.shutdownNow();
        shop.close();
        server.close();
    }

    /** Sets the standby's name, and waits until commits follow that setting. */
    private void waitFor(String standby) {
        shop.execute("ALTER SYSTEM SET synchronous_standby_names = '" + standby + "'", "SELECT pg_reload_conf()");
        Patiently.await(
                "commits follow the setting",
                MAX_WAIT,
                () -> Jdbi.create(shop.url()).withHandle(db -> {
                    try (Statement write = db.getConnection().createStatement()) {
                        write.execute("CREATE TABLE probe (id INT); DROP TABLE probe");
                        return (write.getWarnings() == null) == standby.isEmpty();
                    } catch (SQLException e) {
                        return false;
                    }
                }));
    }

    private void loseStandby() {
        var _ = operator.scheduleWithFixedDelay(
                () -> shop.query("SELECT pg_cancel_backend(pid) FROM pg_stat_activity WHERE wait_event = 'SyncRep'"),
                0,
                50,
                TimeUnit.MILLISECONDS);
        waitFor("missing");
    }

    @Test
    void aCoordinatorsCancelledPrepare_isNoVote_evenIfTheBodySwitchesTheWaitOff() throws Exception {
        TwoPhase coordinator = shop.coordinator(shop.source(), false);
        loseStandby();

        assertAborted(coordinator, Duration.ofSeconds(2), "SET LOCAL synchronous_commit = off", insert("a"));

        waitFor("");
        Patiently.await(
                "the branch is rolled back",
                MAX_WAIT,
                () -> shop.query("SELECT gid FROM pg_prepared_xacts").isEmpty());
        assertThat(shop.items()).isEmpty();
    }

    private static void assertUnconfirmed(XaParticipant<byte[]> participant, String gid, Operation operation) {
        for (int attempt = 1; attempt <= 2; attempt++) {
            BranchCall call =
                    TestShop.callOf(gid, operation, attempt, Instant.now().plus(MAX_WAIT));
            assertThatThrownBy(
                            () -> participant.call(call).toCompletableFuture().join())
                    .as("attempt %d of %s", attempt, operation)
                    .hasMessageContaining("standby");
        }
    }

    @Test
    void aCancelledPrepareOrCommit_isNotConfirmed_untilNoStandbyIsMissing() throws Exception {
        XaDatabase database = XaDatabase.of("shop", shop.source());
        TwoPhase coordinator = shop.open(shop.builder(database, true));
        XaParticipant<byte[]> participant =
                shop.open(TestShop.participant(database, (db, call, payload) -> db.execute(insert(call.gid()))));
        call(participant, "prepared", Operation.TRY);
        loseStandby();

        assertUnconfirmed(participant, "later", Operation.TRY);
        assertUnconfirmed(participant, "prepared", Operation.CONFIRM);
        assertThat(run(coordinator, "alone", tx -> write(tx, insert("alone")))).isInstanceOf(Outcome.Unknown.class);
        assertThatThrownBy(() -> coordinator.outcome("alone")).isInstanceOf(TxnException.class);

        waitFor("");
        assertThat(coordinator.resolve("alone").state()).isEqualTo(TxnState.COMMITTED);
        assertThat(call(participant, "prepared", Operation.CONFIRM)).isEqualTo(new BranchReply.Done());
        assertThat(call(participant, "later", Operation.CONFIRM)).isEqualTo(new BranchReply.Done());
        assertThat(shop.items()).containsExactly("alone", "later", "prepared");
    }

    @Test
    void aRepeatedEndOfATransaction_waitsForTheStandby_althoughItChangesNothing() {
        PGSimpleDataSource database = new PGSimpleDataSource();
        database.setUrl(shop.url());
        try (TxnLog log = SqlTxnLog.using(database)) {
            log.decide(new TxnProposal("order", Decision.COMMIT, log.now().plus(MAX_WAIT), "first/1", List.of()));
            loseStandby();

            for (int attempt = 1; attempt <= 2; attempt++) {
                assertThatThrownBy(() -> log.finish(List.of("order"))).hasMessageContaining("standby");
            }
            waitFor("");
        }
    }
}
