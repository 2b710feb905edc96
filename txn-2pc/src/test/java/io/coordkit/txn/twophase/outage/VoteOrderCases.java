package io.coordkit.txn.twophase.outage;

import static io.coordkit.testkit.internal.RawType.raw;
import static io.coordkit.txn.twophase.TestShop.MAX_WAIT;
import static io.coordkit.txn.twophase.TestShop.insert;
import static io.coordkit.txn.twophase.TestShop.write;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.coordkit.internal.sql.Statements;
import io.coordkit.testkit.Patiently;
import io.coordkit.testkit.server.SqlServer;
import io.coordkit.txn.Outcome;
import io.coordkit.txn.TwoPhase;
import io.coordkit.txn.core.SqlTxnLog;
import io.coordkit.txn.spi.BranchReply;
import io.coordkit.txn.spi.Decision;
import io.coordkit.txn.spi.Operation;
import io.coordkit.txn.spi.TransactionalLog;
import io.coordkit.txn.spi.TxnProposal;
import io.coordkit.txn.spi.TxnRecord;
import io.coordkit.txn.twophase.HookedCommits;
import io.coordkit.txn.twophase.TestShop;
import io.coordkit.txn.twophase.TwoPhaseCoordinator;
import io.coordkit.txn.twophase.XaDatabase;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import javax.sql.DataSource;
import org.jdbi.v3.core.Handle;
import org.jdbi.v3.core.Jdbi;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A branch in the log's own database prepares after everything else, and only while nobody can lock the log. */
@Timeout(120)
@Execution(ExecutionMode.CONCURRENT)
abstract class VoteOrderCases {
    private final TestShop shop;
    private final Handle dump;
    private final TwoPhase coordinator;
    private final AtomicInteger workRuns = new AtomicInteger();
    private volatile Runnable inParticipant = () -> {};
    private volatile Runnable beforePrepare = () -> {};

    VoteOrderCases(SqlServer server) {
        shop = new TestShop(server::createDatabase);
        shop.execute("CREATE TABLE invoice (id INT)", insert("customer"));
        dump = Jdbi.open(shop.url());
        dump.execute("SET lock_wait_timeout = 1");
        coordinator = shop.open(TwoPhaseCoordinator.builder()
                .log(SqlTxnLog.using((DataSource) shop.source()))
                .lastResource(false)
                .database(XaDatabase.of("shop", HookedCommits.beforePrepares(shop.source(), () -> beforePrepare.run())))
                .participant("remote", call -> {
                    if (call.operation() == Operation.TRY) {
                        inParticipant.run();
                    }
                    return CompletableFuture.completedStage(new BranchReply.Done());
                }));
    }

    @AfterEach
    void close() {
        dump.close();
        shop.close();
    }

    private Outcome<String> order(Duration timeout, boolean hasLocalWork) throws InterruptedException {
        TwoPhase.TwoPhaseCall call = coordinator.begin(shop.name()).timeout(timeout);
        return hasLocalWork
                ? call.run(tx -> write(tx, insert("a")), this::writeInvoice)
                : call.run(tx -> write(tx, insert("a")));
    }

    private void writeInvoice(Connection connection, String value) throws SQLException {
        workRuns.incrementAndGet();
        Statements.on(connection).execute("INSERT INTO invoice VALUES (1)");
    }

    /** Runs the call while the log is locked. Returns when one of its statements has waited for that many seconds. */
    private <T> Future<T> behindLockedLog(int seconds, Callable<T> call) {
        dump.execute("LOCK TABLES coordkit_txn_log READ");
        FutureTask<T> result = new FutureTask<>(call);
        Thread.ofPlatform().daemon().start(result);
        String waiting = "SELECT id FROM information_schema.processlist WHERE db = DATABASE() AND time >= " + seconds
                + " AND state LIKE '%metadata lock%' AND (info LIKE '%1 = 0 FOR UPDATE%' OR info LIKE '%INSERT%')";
        Patiently.await(
                "a statement waits", MAX_WAIT, () -> !shop.query(waiting).isEmpty());
        return result;
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void whileTheLogIsLocked_nothingIsPrepared_andLocalWorkRunsOnce(boolean hasLocalWork) throws Exception {
        AtomicInteger prepares = new AtomicInteger();
        beforePrepare = prepares::incrementAndGet;

        Future<Outcome<String>> outcome = behindLockedLog(2, () -> order(MAX_WAIT, hasLocalWork));
        assertThat(prepares).hasValue(0);
        dump.execute("UNLOCK TABLES");

        assertThat(outcome.get()).isInstanceOf(Outcome.Committed.class);
        assertThat(shop.items()).contains("a");
        assertThat(workRuns).hasValue(hasLocalWork ? 1 : 0);
    }

    @Test
    void aDecisionWithoutPreparedBranches_simplyWaits() throws Exception {
        TransactionalLog log = SqlTxnLog.using((DataSource) shop.source());
        TxnProposal commit = new TxnProposal("tcc", Decision.COMMIT, log.now().plus(MAX_WAIT), "other/1", List.of());

        Future<TxnRecord> entry =
                behindLockedLog(2, () -> log.decide(commit, connection -> writeInvoice(connection, "")));
        dump.execute("UNLOCK TABLES");

        assertThat(entry.get().state().isCommit()).isTrue();
        assertThat(workRuns).hasValue(1);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void atTheTimeout_theDumpGetsTheTablesOfTheBranch(boolean hasLocalWork) throws Exception {
        order(MAX_WAIT, hasLocalWork).orElseThrow(); // the short timeout must not cover the first connections
        Future<Outcome<String>> outcome = behindLockedLog(0, () -> {
            TwoPhase.TwoPhaseCall call = coordinator.begin("late").timeout(Duration.ofSeconds(2));
            return hasLocalWork
                    ? call.run(tx -> write(tx, insert("late")), this::writeInvoice)
                    : call.run(tx -> write(tx, insert("late")));
        });

        shop.execute("SET lock_wait_timeout = 10", "LOCK TABLES item READ, invoice READ");
        dump.execute("UNLOCK TABLES");

        assertThat(outcome.get()).isInstanceOf(Outcome.Aborted.class);
        assertThat(shop.items()).doesNotContain("late");
        assertThat(workRuns).hasValue(hasLocalWork ? 2 : 0);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void fromThePrepareOn_aDumpWaitsForTheDecision(boolean hasLocalWork) throws Exception {
        List<String> answers = new CopyOnWriteArrayList<>();
        beforePrepare = () -> {
            answers.add(String.valueOf(catchThrowable(() -> dump.execute("LOCK TABLES coordkit_txn_log READ"))));
            dump.execute("UNLOCK TABLES");
        };

        order(MAX_WAIT, hasLocalWork).orElseThrow();

        assertThat(answers).singleElement().asString().contains("Lock wait timeout");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aBranchThatDoesNotPrepare_abortsTheTransactionWithItsLocalWork(boolean hasLocalWork) throws Exception {
        beforePrepare = () -> {
            throw new IllegalStateException("the connection is lost");
        };

        assertThat(order(MAX_WAIT, hasLocalWork)).isInstanceOf(Outcome.Aborted.class);

        assertThat(shop.items()).doesNotContain("a");
        assertThat(shop.query("SELECT id FROM invoice")).isEmpty();
    }

    @Test
    void anInterruptDuringThePrepare_abortsTheTransaction() {
        Thread caller = Thread.currentThread();
        beforePrepare = () -> {
            caller.interrupt();
            Patiently.await(
                    "the abort",
                    MAX_WAIT,
                    () -> coordinator.outcome(shop.name()).isPresent());
        };

        assertThatThrownBy(() -> order(MAX_WAIT, false)).isInstanceOf(InterruptedException.class);

        assertThat(shop.items()).doesNotContain("a");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aSharedLock_lastsWhileLocalWorkOrAParticipantRuns(boolean hasLocalWork) throws Exception {
        List<String> seen = new CopyOnWriteArrayList<>();
        Runnable look =
                () -> seen.addAll(shop.query("SELECT id FROM item WHERE id = 'customer' FOR UPDATE SKIP LOCKED"));
        CompletableFuture<Boolean> preparing = new CompletableFuture<>();
        beforePrepare = () -> preparing.complete(true);
        inParticipant = () -> {
            if (preparing.completeOnTimeout(false, 300, TimeUnit.MILLISECONDS).join()) {
                seen.add("a prepare beside the participant");
            }
            look.run();
        };
        String[] body = {"SELECT id FROM item WHERE id = 'customer' LOCK IN SHARE MODE", insert("a")};
        TwoPhase.TwoPhaseCall call = coordinator.begin(shop.name()).timeout(MAX_WAIT);

        Outcome<String> outcome = hasLocalWork
                ? call.run(tx -> write(tx, body), (connection, value) -> look.run())
                : call.run(tx -> write(tx, body) + tx.enlist(raw("remote"), new byte[0]));

        assertThat(outcome).isInstanceOf(Outcome.Committed.class);
        assertThat(seen).isEmpty();
    }
}
