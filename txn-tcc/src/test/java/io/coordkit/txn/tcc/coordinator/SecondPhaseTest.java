package io.coordkit.txn.tcc.coordinator;

import static io.coordkit.testkit.internal.RawType.raw;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.coordkit.testkit.Crowd;
import io.coordkit.testkit.Patiently;
import io.coordkit.txn.Outcome;
import io.coordkit.txn.Tcc;
import io.coordkit.txn.TxnDetails;
import io.coordkit.txn.core.SqlTxnLog;
import io.coordkit.txn.spi.BranchEndpoint;
import io.coordkit.txn.spi.BranchReply;
import io.coordkit.txn.spi.BranchReply.Code;
import io.coordkit.txn.spi.Operation;
import io.coordkit.txn.spi.TxnLog;
import io.coordkit.txn.tcc.TccCoordinator;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.time.Duration;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import org.h2.jdbcx.JdbcDataSource;
import org.junit.jupiter.api.Test;

/** A second phase that is replaced, by another run of its transaction, another coordinator or an operator. */
class SecondPhaseTest {
    private static final Duration LONG = Duration.ofMinutes(1);
    private static final BranchEndpoint WILLING = call -> CompletableFuture.completedStage(new BranchReply.Done());

    private final TxnLog log = log();

    private static TxnLog log() {
        JdbcDataSource database = new JdbcDataSource();
        database.setURL("jdbc:h2:mem:" + UUID.randomUUID() + ";DB_CLOSE_DELAY=-1;WRITE_DELAY=0");
        return SqlTxnLog.using(database);
    }

    private Tcc coordinator(String name, BranchEndpoint stock) {
        return TccCoordinator.builder()
                .log(log)
                .name(name)
                .participant("stock", stock)
                .open();
    }

    private static Outcome<String> run(Tcc tcc) throws InterruptedException {
        return tcc.begin("gid")
                .timeout(LONG)
                .awaitPhase2(LONG.multipliedBy(10))
                .run(tx -> tx.enlist(raw("stock"), new byte[0]));
    }

    @Test
    void aCallerThatWaitsForPhaseTwo_isAnswered_ifAnotherRunCompletesIt() throws Exception {
        CountDownLatch confirming = new CountDownLatch(1);
        BranchEndpoint silentOnce = call -> {
            if (call.operation() == Operation.CONFIRM && confirming.getCount() > 0) {
                confirming.countDown();
                return new CompletableFuture<>();
            }
            return WILLING.call(call);
        };
        try (Tcc tcc = coordinator("first", silentOnce)) {
            Callable<Outcome<String>> first = () -> run(tcc);
            Callable<Outcome<String>> second = () -> {
                confirming.await();
                return run(tcc);
            };
            assertThat(Crowd.run(List.of(first, second), LONG)).hasOnlyElementsOfType(Outcome.Committed.class);
        }
    }

    @Test
    void theFailuresOfACoordinator_areForgotten_whenAnotherHasFinishedTheTransaction() throws Exception {
        BranchEndpoint failing = call -> call.operation() == Operation.TRY
                ? WILLING.call(call)
                : CompletableFuture.completedStage(new BranchReply.Refused(Code.HEURISTIC, "rolled back by hand"));
        try (Tcc first = coordinator("first", failing);
                Tcc second = coordinator("second", WILLING)) {
            first.begin("gid").timeout(LONG).run(tx -> tx.enlist(raw("stock"), new byte[0]));
            Patiently.await(
                    "it needs attention",
                    LONG,
                    () -> log.status("gid").orElseThrow().needsAttention());
            assertThat(branches(first).get(0).lastResult()).contains("by hand");
            assertThat(second.admin().retry("gid")).isTrue();
            Patiently.await(
                    "it is finished",
                    LONG,
                    () -> log.status("gid").orElseThrow().state().isFinished());
            assertThat(branches(first)).containsExactly(new TxnDetails.Branch("1", "stock", true, 0, ""));
        }
    }

    @Test
    void theReasonOfAnOperator_staysOnOneLineOfTheLog() throws Exception {
        BranchEndpoint silent =
                call -> call.operation() == Operation.TRY ? WILLING.call(call) : new CompletableFuture<>();
        ByteArrayOutputStream logged = new ByteArrayOutputStream();
        PrintStream before = System.err;
        System.setErr(new PrintStream(logged, true, UTF_8));
        try (Tcc tcc = coordinator("first", silent)) {
            tcc.begin("gid").timeout(LONG).awaitPhase2(Duration.ZERO).run(tx -> tx.enlist(raw("stock"), new byte[0]));
            tcc.admin().force("gid", true, "repaired\nERROR \u001b[2J");
        } finally {
            System.setErr(before);
        }
        assertThat(logged.toString(UTF_8)).contains("ended by hand, repaired ERROR \\u001b[2J; open:");
    }

    private static List<TxnDetails.Branch> branches(Tcc coordinator) {
        return coordinator.admin().show("gid").orElseThrow().branches();
    }
}
