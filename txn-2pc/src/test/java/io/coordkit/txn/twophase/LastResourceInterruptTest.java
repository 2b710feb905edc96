package io.coordkit.txn.twophase;

import static io.coordkit.txn.twophase.TestShop.MAX_WAIT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.coordkit.testkit.server.TcpProxy;
import io.coordkit.txn.AbortCode;
import io.coordkit.txn.Outcome;
import io.coordkit.txn.TwoPhase;
import io.coordkit.txn.TwoPhase.TwoPhaseBody;
import java.sql.Connection;
import java.sql.DriverManager;
import java.time.Duration;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The caller of a last-resource commit is interrupted while a database works on its vote. */
class LastResourceInterruptTest extends LastResourceFixture {
    private static final Duration ONLY_AT_START = Duration.ofHours(1);
    private static final Duration PROMPTLY = MAX_WAIT.dividedBy(2);

    /** The transaction's timeout is longer than any wait of these tests, so only the interrupt can end it. */
    private static FutureTask<Outcome<String>> transaction(TwoPhase coordinator, TwoPhaseBody<String> body) {
        return new FutureTask<>(() -> coordinator.begin("a").timeout(MAX_WAIT).run(body));
    }

    private static Thread start(Runnable task, boolean isVirtual) {
        return (isVirtual ? Thread.ofVirtual() : Thread.ofPlatform()).start(task);
    }

    private static void interruptAndAssertAbort(Thread caller, FutureTask<?> outcome) {
        caller.interrupt();
        assertThatThrownBy(() -> outcome.get(PROMPTLY.toMillis(), TimeUnit.MILLISECONDS))
                .hasCauseInstanceOf(InterruptedException.class);
    }

    /** Without a scan, a prepare that ended after its rollback would keep its locks. */
    @ParameterizedTest
    @CsvSource({"shop, false", "shop, true", "other, false", "other, true"})
    void voteWaitsForALock_aborts(String name, boolean isVirtual) throws Exception {
        TestShop database = name.equals("shop") ? shop : other;
        database.execute(
                "INSERT INTO item VALUES ('locked')",
                "CREATE TABLE line (item VARCHAR(64) REFERENCES item INITIALLY DEFERRED)");
        TwoPhase coordinator = open(builder("").scanEvery(ONLY_AT_START));
        FutureTask<Outcome<String>> outcome = transaction(coordinator, tx -> {
            TwoPhaseFixture.execute(tx.connection(name), "INSERT INTO line VALUES ('locked')");
            return both("a").run(tx);
        });

        try (Connection holder = DriverManager.getConnection(database.url())) {
            holder.setAutoCommit(false);
            TwoPhaseFixture.execute(holder, "SELECT * FROM item FOR UPDATE");
            Thread caller = start(outcome, isVirtual);
            await(
                    "the vote waits",
                    () -> !database.query("SELECT pid FROM pg_stat_activity WHERE datname = current_database()"
                                    + " AND wait_event_type = 'Lock'")
                            .isEmpty());
            interruptAndAssertAbort(caller, outcome);
        }

        assertWritten("a", false);
        assertThat(coordinator.abortCause("a").orElseThrow().code()).isEqualTo(AbortCode.INTERRUPTED);
        assertCommitted(TestShop.run(coordinator, "b", both("b")), true);
    }

    /** The abort must wait for the commit's uncommitted row, so only a cancel lets it win. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void commitWaitsAfterItsInsert_aborts(boolean isVirtual) throws Exception {
        TwoPhase coordinator = open(builder(""));
        Connection holder = holdUncommittedRows();
        FutureTask<Outcome<String>> outcome = transaction(coordinator, both("a"));
        Thread caller = start(outcome, isVirtual);
        awaitWaitFor("advisory");

        interruptAndAssertAbort(caller, outcome);

        holder.close();
        assertWritten("a", false);
    }

    @Test
    void serverAnswersNeitherCommitNorCancel_aborts() throws Exception {
        TcpProxy proxy = proxy();
        FutureTask<Outcome<String>> outcome = failingAfterTheBody(proxy, TcpProxy::cutRequests);
        Thread caller = start(outcome, false);
        await(
                "the caller sends the commit",
                () -> Stream.of(caller.getStackTrace())
                        .anyMatch(frame -> frame.getMethodName().equals("executeWithCommit")));

        interruptAndAssertAbort(caller, outcome);

        proxy.mend();
        assertWritten("a", false);
    }

    @Test
    void cancelComesTooLate_isCommitted_andTheThreadStaysInterrupted() throws Exception {
        FutureTask<Outcome<String>> outcome = failingAfterTheBody(proxy(), TcpProxy::dropReplies);
        FutureTask<Boolean> staysInterrupted = new FutureTask<>(() -> {
            outcome.run();
            return Thread.interrupted();
        });
        Thread caller = start(staysInterrupted, false);
        await("the server has committed", () -> decisions.byBranch().contains("a"));

        caller.interrupt();

        assertThat(staysInterrupted.get(PROMPTLY.toMillis(), TimeUnit.MILLISECONDS))
                .isTrue();
        assertCommitted(outcome.get(), true);
    }

    /** Returns a transaction whose branch in the log's database meets a network failure at its commit. */
    private FutureTask<Outcome<String>> failingAfterTheBody(TcpProxy network, Consumer<TcpProxy> failure) {
        TwoPhase coordinator = open(builder(XaDatabase.of("shop", XaSources.of(at(network.address(), shop)))));
        closeLater(network::mend);
        return transaction(coordinator, tx -> {
            String value = both("a").run(tx);
            failure.accept(network);
            return value;
        });
    }
}
