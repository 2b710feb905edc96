package io.coordkit.txn.twophase;

import static io.coordkit.testkit.internal.RawType.raw;
import static io.coordkit.txn.twophase.TestShop.MAX_WAIT;
import static io.coordkit.txn.twophase.TestShop.run;
import static org.assertj.core.api.Assertions.assertThat;

import io.coordkit.testkit.Patiently;
import io.coordkit.testkit.server.SqlEndpoint;
import io.coordkit.testkit.server.SqlServer;
import io.coordkit.txn.Outcome;
import io.coordkit.txn.TwoPhase;
import io.coordkit.txn.TxnException;
import io.coordkit.txn.spi.BranchReply;
import io.coordkit.txn.spi.Operation;
import java.time.Duration;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.function.BooleanSupplier;
import org.jdbi.v3.core.Jdbi;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The log's server has a synchronous standby. It is restarted, or it dies and the standby is promoted. */
@Tag("extended")
class LastResourceFailoverTest extends LastResourceFixture {
    private static final String WAITING = " FROM pg_stat_activity WHERE wait_event = 'SyncRep'";
    private static final String[] NO_WAIT_AND_NO_WARNING = {
        "SET LOCAL synchronous_commit = local", "SET LOCAL client_min_messages = error"
    };

    @SuppressWarnings("NullAway.Init") // see createShop
    private SqlEndpoint servers;

    @Override
    String createShop(String name) {
        servers = closeLater(SqlEndpoint.postgreSql());
        return servers.createDatabase(name);
    }

    private static List<String> query(SqlServer server, String sql) {
        return Jdbi.create(server.jdbcUrl(""))
                .withHandle(db -> db.select(sql).mapTo(String.class).list());
    }

    @BeforeEach
    void makeTheStandbySynchronous() {
        shop.execute("ALTER SYSTEM SET synchronous_standby_names = '*'", "SELECT pg_reload_conf()");
        await(
                "the standby is synchronous",
                () -> shop.query("SELECT sync_state FROM pg_stat_replication").contains("sync"));
    }

    private TwoPhaseCoordinator.Builder builder() {
        return builder("").logTimeout(Duration.ofSeconds(5)).scanEvery(Duration.ofMillis(200));
    }

    private void promote() {
        query(servers.second(), "SELECT pg_promote()");
        servers.leadTo(servers.second());
    }

    private Outcome<String> cancellingWaitsForTheStandby(Future<Outcome<String>> outcome) throws Exception {
        await("all waits for the standby are cancelled", () -> {
            query(servers.first(), "SELECT pg_cancel_backend(pid)" + WAITING);
            return outcome.isDone();
        });
        return outcome.get();
    }

    private void assertIsUsedAgain(TwoPhase coordinator) {
        await("a branch commits a decision again", () -> {
            String gid = UUID.randomUUID().toString();
            try {
                run(coordinator, gid, both(gid));
            } catch (TxnException | InterruptedException notYet) {
                return false;
            }
            return decisions.byBranch().contains(gid);
        });
    }

    @Test
    void afterARestart_itIsUsedAgain() throws Exception {
        TwoPhase coordinator = open(builder());
        assertCommitted(run(coordinator, "a", both("a")), true);

        CrashCases.kill(servers.first());

        assertWritten("a", true);
        assertIsUsedAgain(coordinator);
    }

    @Test
    void confirmedCommit_isCompletedFromThePromotedStandby() throws Exception {
        CompletableFuture<BranchReply> yes = CompletableFuture.completedFuture(new BranchReply.Done());
        TwoPhase first = open(builder()
                .participant("remote", call -> call.operation() == Operation.TRY ? yes : new CompletableFuture<>()));
        Outcome<String> outcome = first.begin("a").timeout(MAX_WAIT).run(tx -> {
            tx.enlist(raw("remote"), new byte[0]);
            return both("a", NO_WAIT_AND_NO_WARNING).run(tx);
        });

        servers.first().kill9();
        promote();
        first.close();

        TwoPhase second = open(builder().lease(Duration.ofSeconds(3)).participant("remote", call -> yes));
        await("it is finished", () -> second.outcome("a").orElseThrow().state().isFinished());
        assertCommitted(outcome, true);
    }

    @Test
    void interruptDuringTheWaitForTheStandby_isNotTakenForACommit() throws Exception {
        TwoPhase coordinator = open(builder());
        assertCommitted(run(coordinator, "before", both("before")), true);
        servers.second().kill9();
        FutureTask<Outcome<String>> outcome =
                new FutureTask<>(() -> run(coordinator, "a", both("a", "SET LOCAL application_name = 'deciding'")));
        Thread caller = new Thread(outcome);
        caller.start();
        BooleanSupplier commitWaits =
                () -> !query(servers.first(), "SELECT pid" + WAITING + " AND application_name = 'deciding'")
                        .isEmpty();
        await("the commit waits for the standby", commitWaits);

        caller.interrupt();

        Patiently.await(
                "the commit is cancelled before its timeout", MAX_WAIT.dividedBy(2), () -> !commitWaits.getAsBoolean());
        assertThat(cancellingWaitsForTheStandby(outcome)).isInstanceOf(Outcome.Unknown.class);
        assertThat(decisions.byBranch()).as("on the primary").contains("a");
        assertThat(hasPrepared(other)).isTrue();
    }

    @Test
    void commitThatTheStandbyLacks_isNotFollowed_althoughItsWaitIsCancelled() throws Exception {
        TwoPhase coordinator = open(builder());
        assertCommitted(run(coordinator, "before", both("before")), true);
        servers.second().kill9();
        Future<Outcome<String>> outcome = inBackground(() -> run(coordinator, "a", both("a", NO_WAIT_AND_NO_WARNING)));

        assertThat(cancellingWaitsForTheStandby(outcome)).isInstanceOf(Outcome.Unknown.class);

        assertThat(decisions.byBranch()).as("on the primary").contains("a");
        assertThat(hasPrepared(other)).isTrue();
        servers.first().kill9();
        servers.second().restart();
        promote();
        assertWritten("a", false);
        assertWritten("before", true);
        assertIsUsedAgain(coordinator);
    }
}
